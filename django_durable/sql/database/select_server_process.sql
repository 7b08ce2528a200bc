-- Find out which process serves this connection, and whether the session has time limits.
--   rides on   nothing
--   locks      nothing
--   returns    the process id; whether lock_timeout or statement_timeout is set
SELECT pg_backend_pid(), current_setting('lock_timeout') <> '0' OR current_setting('statement_timeout') <> '0'
