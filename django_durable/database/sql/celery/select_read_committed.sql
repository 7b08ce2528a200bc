-- Find out whether the current transaction sees what others commit while it is open.
--   indexes    none
--   locks      nothing
--   returns    whether it does
SELECT {{read_committed}}
