-- Move a batch of starts from the future to now, for the next `buckets` buckets after `after`. They still count, so no
-- rate is exceeded. The steps that wait for those rates move up by as much, and ask again.
--   indexes    durable_rate_window, durable_rate_start_pkey, durable_rate_waiter_line, durable_workflow_status_pkey
--   locks      starts, waiters and their runs, all SKIP LOCKED
--   returns    number of moved starts, number of buckets checked, the last bucket or null
WITH RECURSIVE {{bucket_walk}}, future AS MATERIALIZED (
    SELECT ahead.id, walk.bucket, extract(epoch FROM ahead.started_at - statement_timestamp())::float8 AS seconds
    FROM walk
    CROSS JOIN LATERAL (
        -- A start can commit after the statement's timestamp and before its snapshot, so this reads the current time.
        SELECT s.id, s.started_at
        FROM durable_rate_start AS s
        WHERE s.bucket = walk.bucket AND s.started_at > (SELECT clock_timestamp())
        LIMIT %(batch)s
        FOR UPDATE SKIP LOCKED
    ) AS ahead
    LIMIT %(batch)s
), corrected AS (
    UPDATE durable_rate_start AS s SET started_at = statement_timestamp() WHERE s.id = ANY(ARRAY(SELECT id FROM future))
), waiters AS MATERIALIZED (
    SELECT waiter.id, keys.seconds
    FROM (
        SELECT split_part(bucket, E'\x1f', 2) AS key, max(seconds) AS seconds
        FROM future
        WHERE starts_with(bucket, E'limit\x1f')
        GROUP BY bucket
    ) AS keys
    CROSS JOIN LATERAL (
        SELECT t.id FROM durable_rate_waiter AS t
        WHERE t.key = keys.key AND t.due_at > statement_timestamp()
        FOR UPDATE SKIP LOCKED
    ) AS waiter
), moved AS (
    UPDATE durable_rate_waiter AS t
    SET due_at = greatest(t.due_at - make_interval(secs => waiters.seconds), statement_timestamp())
    FROM waiters
    WHERE t.id = ANY(ARRAY[waiters.id])
    RETURNING t.workflow_id, t.due_at
), sleepers AS MATERIALIZED (
    SELECT run.id, first.due_at
    FROM (SELECT workflow_id, min(due_at) AS due_at FROM moved GROUP BY workflow_id) AS first
    CROSS JOIN LATERAL (
        SELECT w.id FROM durable_workflow_status AS w
        WHERE w.id = first.workflow_id AND w.status || '' = 'WAITING'
        FOR NO KEY UPDATE SKIP LOCKED
    ) AS run
), woken AS (
    UPDATE durable_workflow_status AS w
    SET wake_at = least(w.wake_at, sleepers.due_at), updated_at = clock_timestamp()
    FROM sleepers
    WHERE w.id = ANY(ARRAY[sleepers.id])
)
SELECT (SELECT count(*) FROM future), count(*), max(walk.bucket) FROM walk
