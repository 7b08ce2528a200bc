-- End the sessions in which lost executors have left a transaction idle, which frees the runs that they locked.
-- A session of another role has no visible state, so it is left alone.
--   indexes    none
--   locks      nothing
--   returns    the process id of each session, and whether it was signalled
WITH frozen AS MATERIALIZED (
    SELECT DISTINCT a.pid
    FROM pg_locks AS l
    JOIN pg_stat_activity AS a ON a.pid = l.pid AND a.datid = l.database
    WHERE l.locktype = 'advisory' AND l.objsubid = 2 AND l.classid = {{executor_mark}}::oid
        AND l.objid IN (SELECT hashtext(lost.id::text)::oid FROM unnest(%(executors)s::uuid[]) AS lost (id))
        AND a.datname = current_database() AND a.state = 'idle in transaction'
        AND a.state_change < clock_timestamp() - %(seconds)s::float8 * interval '1 second'
)
SELECT frozen.pid, pg_terminate_backend(frozen.pid) FROM frozen
