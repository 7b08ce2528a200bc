-- Release the session's advisory locks.
--   indexes    none
--   locks      nothing
--   returns    an unused value
SELECT pg_advisory_unlock_all()
