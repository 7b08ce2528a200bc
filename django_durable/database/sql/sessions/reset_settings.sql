-- Give all settings of the session their defaults, except for its user and role.
--   indexes    none
--   locks      nothing
--   returns    nothing
RESET ALL
