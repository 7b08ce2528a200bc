-- Claim all planned runs. Claim none if one is locked elsewhere or gone, because that may change the plan.
-- Also claim none unless lock_limits has just locked all `keys`, each has capacity for its `wanted` runs, and none has
-- gained or lost a rate limit. This statement began after those locks were taken, so its count is exact.
-- If another transaction changed a row after the statement began, the lock is on a row version that the UPDATE cannot
-- see. That run keeps its position and is left to the next claim.
--   indexes    durable_workflow_status_pkey, then the locked rows by ctid; the status is checked outside the scan, so
--              no other index can be used. For the keys: durable_limit_pkey, durable_limit_in_flight,
--              durable_rate_window, durable_limit_patterns, durable_limit_hold_pkey, durable_rate_waiter_line.
--              For duplicates: durable_stopping
--   planner    no sorts, long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    claimed_run_columns of the claimed runs
WITH fits AS MATERIALIZED (
    SELECT
    WHERE %(keys)s = '' OR current_setting('durable.limits_locked', true) = 'true' AND NOT EXISTS (
        SELECT FROM (
            SELECT given.*, l.max_running, l.max_starts, l.window
            FROM unnest(
                string_to_array(%(keys)s, E'\x1f'), string_to_array(%(oldest)s, E'\x1f')::bigint[],
                %(wanted)s::int[], %(counts_starts)s::boolean[]
            ) AS given (key, oldest, wanted, counts_starts)
            LEFT JOIN LATERAL ({{limit_of_key given.key}}) AS l ON true
        ) AS l
        CROSS JOIN LATERAL ({{capacity_of_limit}}) AS capacity
        WHERE capacity.free < l.wanted OR capacity.counts_starts <> l.counts_starts
    )
), locked AS MATERIALIZED (
    SELECT w.ctid, w.id, w.status, w.queue, w.expires_at, w.app_version
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[]) AND EXISTS (SELECT FROM fits) AND {{awaits_no_commit}}
    FOR NO KEY UPDATE SKIP LOCKED
), whole AS MATERIALIZED (
    SELECT array_agg(w.ctid) AS tids, {{claim_settings}}
    FROM locked AS w
    WHERE w.status = 'ENQUEUED' AND w.queue = %(queue)s AND {{may_start_now}}
    HAVING count(*) = cardinality(%(ids)s::text[])
)
UPDATE durable_workflow_status AS w
SET {{started_columns}}, {{dequeued_columns}}
WHERE w.ctid = ANY((SELECT whole.tids FROM whole)::tid[])
RETURNING {{claimed_run_columns}}
