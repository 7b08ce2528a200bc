-- Find queues that have queued runs but no queue row. These runs wait until the queue is created.
-- Each count stops at `most`.
--   indexes    durable_line, one seek per queue; durable_queue_pkey
--   locks      nothing
--   returns    queue name, queued runs, how long the first run has waited
WITH RECURSIVE line AS (
    (
        SELECT w.queue, w.updated_at AS since
        FROM durable_workflow_status AS w
        WHERE w.line IS NOT NULL
        ORDER BY w.queue, w.rank, w.line
        LIMIT 1
    )
    UNION ALL
    SELECT next.queue, next.since
    FROM line
    CROSS JOIN LATERAL (
        SELECT w.queue, w.updated_at AS since
        FROM durable_workflow_status AS w
        WHERE w.line IS NOT NULL AND w.queue > line.queue
        ORDER BY w.queue, w.rank, w.line
        LIMIT 1
    ) AS next
)
SELECT line.queue, waiting.count, statement_timestamp() - line.since
FROM line
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM (
        SELECT FROM durable_workflow_status AS w WHERE w.queue = line.queue AND w.line IS NOT NULL LIMIT %(most)s
    ) AS runs
) AS waiting
WHERE NOT EXISTS (SELECT FROM durable_queue AS q WHERE q.name = line.queue)
