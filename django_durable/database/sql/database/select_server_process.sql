-- Find out which process serves this connection.
--   indexes    none
--   locks      nothing
--   returns    the process id
SELECT pg_backend_pid()
