-- Record a lost worker, or add to the number of its recovered runs. This also deletes the records that are too old.
--   indexes    durable_executor_pkey, durable_lost_worker_pkey
--   locks      the worker's record; the old records FOR UPDATE SKIP LOCKED
--   returns    the worker's name; nothing if the process was not a worker and had no runs
WITH pruned AS (
    DELETE FROM durable_lost_worker AS l
    WHERE l.id IN (
        SELECT old.id
        FROM durable_lost_worker AS old
        WHERE old.recovered_at < statement_timestamp() - %(kept)s::interval AND old.id <> %(executor)s
        FOR UPDATE SKIP LOCKED
    )
)
INSERT INTO durable_lost_worker AS l (id, hostname, pid, app_version, started_at, heartbeat_at, recovered_at, runs)
SELECT e.id, e.hostname, e.pid, e.app_version, e.started_at, e.heartbeat_at, clock_timestamp(), %(runs)s::int
FROM durable_executor AS e
WHERE e.id = %(executor)s AND (e.is_worker OR %(runs)s::int > 0)
ON CONFLICT (id) DO UPDATE
    SET runs = l.runs + excluded.runs, heartbeat_at = excluded.heartbeat_at, recovered_at = excluded.recovered_at
RETURNING l.hostname || ':' || l.pid
