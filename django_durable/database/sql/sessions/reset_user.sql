-- Return to the user that opened the session.
--   indexes    none
--   locks      nothing
--   returns    nothing
RESET SESSION AUTHORIZATION
