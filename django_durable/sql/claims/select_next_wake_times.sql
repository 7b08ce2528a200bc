-- Compute the seconds until the first suspended run of each queue wakes.
-- If that run is already due, also find the first run that is not. The due run may belong to a partition that is full
-- in this worker, and the worker must still claim later runs when they wake.
--   rides on   durable_wake, one seek per queue, and a second if the first run is due
--   locks      nothing
--   returns    queue, seconds to the first wake time, seconds to the next or null; omits queues without a wake time
SELECT given.name, extract(epoch FROM first.wake_at - statement_timestamp())::float8,
    extract(epoch FROM later.wake_at - statement_timestamp())::float8
FROM unnest(%(queues)s::text[]) AS given (name)
JOIN durable_queue AS q ON q.name = given.name AND q.paused_at IS NULL
CROSS JOIN LATERAL (
    SELECT w.wake_at
    FROM durable_workflow_status AS w
    WHERE w.queue = given.name AND w.status = 'WAITING' AND w.wake_at IS NOT NULL
        AND w.claim_seq IS NOT NULL AND {{allowed_version}}
    ORDER BY w.wake_at
    LIMIT 1
) AS first
LEFT JOIN LATERAL (
    SELECT w.wake_at
    FROM durable_workflow_status AS w
    WHERE first.wake_at <= statement_timestamp()
        AND w.queue = given.name AND w.status = 'WAITING' AND w.wake_at > statement_timestamp()
        AND w.claim_seq IS NOT NULL AND {{allowed_version}}
    ORDER BY w.wake_at
    LIMIT 1
) AS later ON true
