-- Read the database's clock.
--   indexes    none
--   planner    ignores sorts
--   locks      nothing
--   returns    a timestamp
SELECT clock_timestamp()
