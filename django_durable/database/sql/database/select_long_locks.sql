-- Find long transactions that have changed or locked rows of these tables, and are not waiting for a lock themselves.
-- Those that another session is waiting for come first, and then the oldest.
--   indexes    none: it reads pg_locks
--   locks      nothing
--   returns    the fields of database.locks.Holder, for up to three transactions
WITH locks AS MATERIALIZED (
    SELECT k.pid, k.virtualtransaction, k.relation, k.mode, k.granted FROM pg_locks AS k
), blockers AS MATERIALIZED (
    SELECT unnest(pg_blocking_pids(locks.pid)) AS pid FROM locks WHERE NOT locks.granted
)
SELECT DISTINCT a.pid || ' ' || k.virtualtransaction, a.pid, a.application_name, a.state,
    extract(epoch FROM statement_timestamp() - a.xact_start)::float8 AS seconds,
    a.pid IN (SELECT pid FROM blockers) AS blocks_a_session
FROM locks AS k
JOIN pg_stat_activity AS a ON a.pid = k.pid AND a.datname = current_database()
WHERE k.relation IN (SELECT to_regclass(name)::oid FROM unnest(%(tables)s::text[]) AS name)
    AND k.mode IN ('RowShareLock', 'RowExclusiveLock') AND a.pid <> pg_backend_pid()
    AND a.pid NOT IN (SELECT pid FROM locks WHERE NOT granted AND pid IS NOT NULL)
    AND coalesce(a.xact_start < statement_timestamp() - %(seconds)s * interval '1 second', true)
ORDER BY blocks_a_session DESC, seconds DESC NULLS LAST
LIMIT 3
