-- Poll a worker's queues: find those that have queued or suspended runs which it may execute, and read their limits.
-- Only the queues in `from_front` are checked for queued runs; the others have cursors.
-- The next wake time is needed even if a run has already woken, because a full partition may hold that run back.
--   indexes    durable_line and durable_wake, up to three seeks per queue
--   planner    no sorts, long-lived
--   locks      nothing
--   returns    name, whether a run is queued, the seconds until the first wake time and until the first in the
--              future, and the columns of planner.limits.QueueLimits
SELECT given.name, queued.line IS NOT NULL, extract(epoch FROM first.wake_at - statement_timestamp())::float8,
    extract(epoch FROM later.wake_at - statement_timestamp())::float8, {{queue_limit_columns}}
FROM unnest(%(queues)s::text[], %(lookbacks)s::float8[]) AS given (name, lookback)
JOIN durable_queue AS q ON q.name = given.name
LEFT JOIN LATERAL (
    SELECT w.line
    FROM durable_workflow_status AS w
    WHERE given.name = ANY(%(from_front)s::text[]) AND w.queue = given.name AND w.line IS NOT NULL AND {{may_start_now}}
    ORDER BY w.rank, w.line
    LIMIT 1
) AS queued ON true
LEFT JOIN LATERAL (
    SELECT w.wake_at
    FROM durable_workflow_status AS w
    WHERE w.queue = given.name AND w.status = 'WAITING' AND w.wake_at <= {{horizon}}
        AND w.wake_at >= coalesce(statement_timestamp() - make_interval(secs => given.lookback), '-infinity')
        AND w.claim_seq IS NOT NULL AND {{allowed_version}}
    ORDER BY w.wake_at
    LIMIT 1
) AS first ON true
LEFT JOIN LATERAL (
    SELECT w.wake_at
    FROM durable_workflow_status AS w
    WHERE first.wake_at IS NOT NULL AND q.paused_at IS NULL AND w.wake_at <= {{horizon}}
        AND w.queue = given.name AND w.status = 'WAITING' AND w.wake_at > statement_timestamp()
        AND w.claim_seq IS NOT NULL AND {{allowed_version}}
    ORDER BY w.wake_at
    LIMIT 1
) AS later ON true
WHERE num_nonnulls(queued.line, first.wake_at) > 0
