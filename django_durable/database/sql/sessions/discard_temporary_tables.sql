-- Drop the session's temporary tables.
--   indexes    none
--   locks      nothing
--   returns    nothing
DISCARD TEMP
