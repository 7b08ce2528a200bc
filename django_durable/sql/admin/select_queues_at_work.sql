-- Count the queued, running and in-flight runs of each queue, and find the run that has waited longest.
-- `names` selects the queues, or all of them if it is null.
-- Each count stops at `most`. The search for the oldest run reads the first run of each of the 20 highest priorities.
-- A run of a `paused` workflow is counted, but is never the oldest, and is the first only if no other run is queued.
--   indexes    durable_queue_pkey, durable_line, durable_in_flight
--   locks      nothing
--   returns    queue, concurrency, whether it is paused, queued runs, running runs, runs in flight, id of the first
--              queued run, id of the oldest run, how long that run has waited
SELECT q.name, q.concurrency, q.paused_at IS NOT NULL, waiting.count, running.count, held.count,
    coalesce(oldest.next_id, first.id), oldest.id, statement_timestamp() - oldest.since
FROM (
    SELECT * FROM durable_queue WHERE %(names)s::text[] IS NULL OR name = ANY(%(names)s::text[]) ORDER BY name LIMIT %(queues)s
) AS q
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM (
        SELECT FROM durable_workflow_status AS w WHERE w.queue = q.name AND w.line IS NOT NULL LIMIT %(most)s
    ) AS line
) AS waiting
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM (
        SELECT FROM durable_workflow_status AS w
        WHERE w.queue = q.name AND w.claim_seq IS NOT NULL LIMIT %(most)s
    ) AS flight
) AS held
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM (
        SELECT FROM durable_workflow_status AS w
        WHERE w.queue = q.name AND w.claim_seq IS NOT NULL AND w.status = 'PENDING' LIMIT %(most)s
    ) AS flight
) AS running
LEFT JOIN LATERAL (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.queue = q.name AND w.line IS NOT NULL
    ORDER BY w.rank, w.line
    LIMIT 1
) AS first ON true
LEFT JOIN LATERAL (
    WITH RECURSIVE of_priority AS (
        (
            SELECT w.rank, w.id, w.updated_at AS since, 1 AS place
            FROM durable_workflow_status AS w
            WHERE w.queue = q.name AND w.line IS NOT NULL AND {{is_not_paused}}
            ORDER BY w.rank, w.line
            LIMIT 1
        )
        UNION ALL
        SELECT next.rank, next.id, next.since, of_priority.place + 1
        FROM of_priority
        CROSS JOIN LATERAL (
            SELECT w.rank, w.id, w.updated_at AS since
            FROM durable_workflow_status AS w
            WHERE w.queue = q.name AND w.line IS NOT NULL AND w.rank > of_priority.rank AND {{is_not_paused}}
            ORDER BY w.rank, w.line
            LIMIT 1
        ) AS next
        WHERE of_priority.place < 20
    )
    SELECT of_priority.id, of_priority.since, (SELECT top.id FROM of_priority AS top WHERE top.place = 1) AS next_id
    FROM of_priority
    ORDER BY of_priority.since
    LIMIT 1
) AS oldest ON true
ORDER BY q.name
