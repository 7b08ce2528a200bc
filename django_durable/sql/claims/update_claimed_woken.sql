-- Claim suspended runs that are due. They still count toward the shared limits, so only per-worker limits apply.
-- With partition_worker_concurrency, the first due runs may all belong to partitions that are full in this worker. The
-- statement then reads up to 10,000 due runs, chooses those that fit, and locks the first of these.
--   indexes    durable_wake; durable_in_flight if the queue has a per-worker limit
--   planner    no sorts, long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED on the rows that are due and fit
--   returns    claimed_run_columns of the claimed runs, or one row of nulls. It also sets slots_left for the next statement
WITH allowed AS MATERIALIZED (
    SELECT q.worker_concurrency AS most, q.partition_worker_concurrency AS of_partition,
        {{claim_settings}}
    FROM durable_queue AS q
    WHERE q.name = %(queue)s AND q.paused_at IS NULL
        -- A run that is claimed ahead may be released, and would then lose its slot in a limit.
        AND (NOT %(is_ahead)s OR ({{queue_without_limits}} AND NOT {{any_limits}}))
), own AS MATERIALIZED (
    SELECT coalesce(w.partition_key, '') AS partition, count(*) AS running
    FROM durable_workflow_status AS w
    WHERE w.queue = %(queue)s AND w.claim_seq >= %(oldest)s AND coalesce(w.executor_id = %(executor)s, false)
        AND EXISTS (SELECT FROM allowed WHERE num_nonnulls(allowed.most, allowed.of_partition) > 0)
    GROUP BY coalesce(w.partition_key, '')
), worker AS MATERIALIZED (
    SELECT greatest(least(%(slots)s, allowed.most - own.running), 0) AS capacity, allowed.of_partition
    FROM allowed, (SELECT coalesce(sum(own.running), 0)::bigint AS running FROM own) AS own
), due AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.queue = %(queue)s AND w.status = 'WAITING' AND {{is_due w.wake_at}}
        AND w.claim_seq IS NOT NULL AND {{allowed_version}} AND {{is_not_paused}}
    ORDER BY w.wake_at
    LIMIT coalesce((SELECT worker.capacity FROM worker WHERE worker.of_partition IS NULL), 0)
    FOR NO KEY UPDATE SKIP LOCKED
), scanned AS MATERIALIZED (
    SELECT first.id, first.wake_at, first.partition
    FROM (
        SELECT w.id, w.wake_at, coalesce(w.partition_key, '') AS partition
        FROM durable_workflow_status AS w
        WHERE w.queue = %(queue)s AND w.status = 'WAITING' AND {{is_due w.wake_at}}
            AND w.claim_seq IS NOT NULL AND {{allowed_version}} AND {{is_not_paused}}
        ORDER BY w.wake_at
        LIMIT coalesce((SELECT 10000 FROM worker WHERE worker.of_partition IS NOT NULL AND worker.capacity > 0), 0)
    ) AS first
    WHERE first.partition <> ALL(ARRAY(SELECT own.partition FROM own, worker WHERE own.running >= worker.of_partition))
), fitting AS MATERIALIZED (
    SELECT ranked.id
    FROM (
        SELECT scanned.id, scanned.wake_at, coalesce(own.running, 0)
            + row_number() OVER (PARTITION BY scanned.partition ORDER BY scanned.wake_at, scanned.id) AS nth
        FROM scanned
        LEFT JOIN own ON own.partition = scanned.partition
    ) AS ranked, worker
    WHERE ranked.nth <= worker.of_partition
), held AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(ARRAY(SELECT fitting.id FROM fitting))
    ORDER BY w.wake_at
    LIMIT coalesce((SELECT worker.capacity FROM worker), 0)
    FOR NO KEY UPDATE SKIP LOCKED
), taken AS (
    UPDATE durable_workflow_status AS w
    SET {{started_columns}}, wake_at = NULL, wait_topic = NULL, updated_at = clock_timestamp()
    WHERE w.id = ANY(ARRAY(SELECT due.id FROM due UNION ALL SELECT held.id FROM held))
        AND w.status || '' = 'WAITING' AND w.wake_at <= statement_timestamp() AND w.queue = %(queue)s
    RETURNING {{claimed_run_columns}}
), remaining AS MATERIALIZED (
    SELECT set_config(
        'durable.slots_left', concat((SELECT %(slots)s - (SELECT count(*) FROM taken) FROM allowed)), true
    )
)
SELECT taken.* FROM remaining LEFT JOIN taken ON true
