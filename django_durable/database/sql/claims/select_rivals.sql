-- Find the runs that wait for the given limit keys in other queues, if those are not paused and have a worker.
-- It reads the first 20 runs of each queue and rank, and behind them the first unpartitioned run of each key.
-- It starts at the given cursors. With `from_front`, it finds the ten highest ranks of the first 100 queues instead.
--   indexes    durable_line, durable_group_line, durable_queue_pkey, durable_lease
--   planner    no sorts, long-lived
--   locks      nothing
--   returns    queue, rank, the first line of that rank, and the key and line of a run, or nulls if it has none
WITH RECURSIVE ranks AS (
    (
        SELECT q.name AS queue, -32768 AS rank, 0::bigint AS line, 0 AS step
        FROM durable_queue AS q
        WHERE %(from_front)s AND q.name <> %(queue)s
        ORDER BY q.name
        LIMIT 100
    )
    UNION ALL
    SELECT ranks.queue, next.rank, next.line, ranks.step + 1
    FROM ranks
    CROSS JOIN LATERAL (
        SELECT w.rank, w.line
        FROM durable_workflow_status AS w
        WHERE w.queue = ranks.queue AND w.line IS NOT NULL AND w.rank > ranks.rank
        ORDER BY w.rank, w.line
        LIMIT 1
    ) AS next
    WHERE ranks.step < 10
)
SELECT seek.queue, seek.rank, found.*
FROM (
    SELECT ranks.queue, ranks.rank, ranks.line FROM ranks WHERE ranks.step > 0
    UNION ALL
    SELECT * FROM unnest(%(queues)s::text[], %(ranks)s::int[], %(lines)s::bigint[])
) AS seek
CROSS JOIN LATERAL (
    WITH front AS MATERIALIZED (
        SELECT w.line, w.limit_key, w.app_version
        FROM durable_workflow_status AS w
        WHERE w.queue = seek.queue AND w.line IS NOT NULL AND w.rank = seek.rank AND w.line >= seek.line
        ORDER BY w.line
        LIMIT 20
    ), workers AS MATERIALIZED (
        SELECT e.app_version
        FROM durable_executor AS e
        WHERE e.is_worker AND e.lease_expires_at > statement_timestamp()
            AND (e.queues = '[]' OR e.queues ? seek.queue) AND NOT e.excluded_queues ? seek.queue
            AND (SELECT q.paused_at IS NULL FROM durable_queue AS q WHERE q.name = seek.queue)
    )
    SELECT seen.first, rival.limit_key, rival.line
    FROM (SELECT min(front.line), max(front.line), count(*) FROM front) AS seen (first, last, count)
    LEFT JOIN LATERAL (
        SELECT * FROM front WHERE front.limit_key = ANY(%(keys)s::text[])
        UNION ALL
        SELECT behind.*
        FROM unnest(%(keys)s::text[]) AS given (key)
        CROSS JOIN LATERAL (
            SELECT w.group_line, w.limit_key, w.app_version
            FROM durable_workflow_status AS w
            WHERE seen.count = 20 AND w.queue = seek.queue AND w.group_line IS NOT NULL
                AND w.group_key = 'k:' || given.key AND w.rank = seek.rank AND w.group_line > seen.last
            ORDER BY w.group_line
            LIMIT 1
        ) AS behind
    ) AS rival ON (SELECT true FROM workers WHERE (workers.app_version = rival.app_version) IS NOT FALSE LIMIT 1)
    WHERE seen.count > 0
) AS found
