-- Read the database's clock.
--   indexes    none
--   locks      nothing
--   returns    a timestamp
SELECT clock_timestamp()
