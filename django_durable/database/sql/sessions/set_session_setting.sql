-- Change one setting for the rest of the session.
--   indexes    none
--   locks      nothing
--   returns    an unused value
SELECT set_config(%(name)s, %(value)s, false)
