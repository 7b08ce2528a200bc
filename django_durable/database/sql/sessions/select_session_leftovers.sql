-- Check whether the session holds an advisory lock or a temporary table.
--   indexes    none
--   locks      nothing
--   returns    true if it does
SELECT EXISTS (SELECT FROM pg_locks AS l WHERE l.locktype = 'advisory' AND l.pid = pg_backend_pid())
    OR (pg_my_temp_schema() <> 0 AND EXISTS (SELECT FROM pg_class AS c WHERE c.relnamespace = pg_my_temp_schema()))
