-- Find the oldest long-running transaction that has changed or locked rows in the queue table or the limit table.
--   rides on   nothing: it reads pg_locks
--   locks      nothing
--   returns    pid, application name, state, age in seconds; PostgreSQL may hide the transactions of other roles
SELECT a.pid, a.application_name, a.state, extract(epoch FROM clock_timestamp() - a.xact_start)::float8
FROM pg_locks AS k
JOIN pg_stat_activity AS a ON a.pid = k.pid AND a.datname = current_database()
WHERE k.locktype = 'relation' AND k.relation = to_regclass(%(table)s)
    AND k.mode IN ('RowShareLock', 'RowExclusiveLock') AND k.granted AND a.pid <> pg_backend_pid()
    AND a.xact_start < clock_timestamp() - %(seconds)s * interval '1 second'
ORDER BY a.xact_start
LIMIT 1
