-- Close the session's cursors.
--   indexes    none
--   locks      nothing
--   returns    nothing
CLOSE ALL
