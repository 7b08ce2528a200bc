-- Set the session's IntervalStyle to the only one that the driver can parse.
--   rides on   nothing
--   locks      nothing
--   returns    nothing
SET IntervalStyle = 'postgres'
