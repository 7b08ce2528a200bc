-- Return to the session's default role.
--   indexes    none
--   locks      nothing
--   returns    nothing
RESET ROLE
