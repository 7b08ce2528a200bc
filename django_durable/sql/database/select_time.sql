-- Read the database's clock.
--   rides on   nothing
--   locks      nothing
--   returns    a timestamp
SELECT clock_timestamp()
