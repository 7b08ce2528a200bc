-- Set the session's IntervalStyle to the only one that the driver can parse.
--   indexes    none
--   locks      nothing
--   returns    nothing
SET IntervalStyle = 'postgres'
