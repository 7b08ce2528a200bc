-- Set the session's time zone. Unlike Django's call of set_config(), this needs no query plan.
--   indexes    none
--   locks      nothing
--   returns    nothing
SET TIME ZONE %(name)s
