-- Find out which process serves this connection.
--   rides on   nothing
--   locks      nothing
--   returns    the process id
SELECT pg_backend_pid()
