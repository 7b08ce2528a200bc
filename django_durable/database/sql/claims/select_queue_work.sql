-- Poll a worker's queues: find those that have queued or suspended runs which it may execute, and read their limits.
-- Only the queues in `from_front` are checked for queued runs; the others have cursors.
-- The next wake time is needed even if a run has already woken, because a full partition may hold that run back.
-- The queues in `measured` are first checked for more than `many` queued or due runs, which may all be paused.
--   indexes    durable_line and durable_wake, up to five seeks per queue
--   planner    no sorts, long-lived
--   locks      nothing
--   returns    name, whether a run may be queued, the seconds until the first wake time and until the first in the
--              future, whether many runs are queued, whether many are due, and the columns of planner.limits.QueueLimits
SELECT given.name, num_nonnulls(queued.line, many_queued.line) > 0,
    extract(epoch FROM first.wake_at - statement_timestamp())::float8,
    extract(epoch FROM later.wake_at - statement_timestamp())::float8,
    many_queued.line IS NOT NULL, many_due.wake_at IS NOT NULL, {{queue_limit_columns}}
FROM unnest(%(queues)s::text[], %(lookbacks)s::float8[]) AS given (name, lookback)
JOIN durable_queue AS q ON q.name = given.name
LEFT JOIN LATERAL (
    SELECT w.line
    FROM durable_workflow_status AS w
    WHERE given.name = ANY(%(measured)s::text[]) AND given.name = ANY(%(from_front)s::text[])
        AND w.queue = given.name AND w.line IS NOT NULL
    ORDER BY w.rank, w.line
    OFFSET %(many)s LIMIT 1
) AS many_queued ON true
LEFT JOIN LATERAL (
    SELECT w.wake_at
    FROM durable_workflow_status AS w
    WHERE given.name = ANY(%(measured)s::text[]) AND given.lookback IS NULL
        AND w.queue = given.name AND w.status = 'WAITING' AND w.claim_seq IS NOT NULL AND w.wake_at <= statement_timestamp()
    ORDER BY w.wake_at
    OFFSET %(many)s LIMIT 1
) AS many_due ON true
LEFT JOIN LATERAL (
    SELECT w.line
    FROM durable_workflow_status AS w
    WHERE given.name = ANY(%(from_front)s::text[]) AND many_queued.line IS NULL
        AND w.queue = given.name AND w.line IS NOT NULL AND {{may_start_now}}
    ORDER BY w.rank, w.line
    LIMIT 1
) AS queued ON true
LEFT JOIN LATERAL (
    SELECT w.wake_at
    FROM durable_workflow_status AS w
    WHERE w.queue = given.name AND w.status = 'WAITING' AND w.wake_at <= {{horizon}}
        AND w.wake_at >= coalesce(statement_timestamp() - make_interval(secs => given.lookback), '-infinity')
        AND w.claim_seq IS NOT NULL AND {{allowed_version}} AND (w.wake_at > statement_timestamp() OR {{is_not_paused}})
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
WHERE num_nonnulls(queued.line, first.wake_at, many_queued.line, many_due.wake_at) > 0
