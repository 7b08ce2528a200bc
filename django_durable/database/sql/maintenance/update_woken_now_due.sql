-- Requeue suspended runs that are due, at their old positions. This applies to queues with waiting_holds_slot=False.
--   indexes    durable_wake_into_line, one seek per queue; durable_workflow_status_pkey
--   planner    no sorts
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    id, queue, status
WITH due AS MATERIALIZED (
    SELECT found.id, found.seq
    FROM durable_queue AS q
    CROSS JOIN LATERAL (
        SELECT s.id, s.seq
        FROM durable_workflow_status AS s
        WHERE s.queue = q.name AND s.status = 'WAITING' AND {{is_due s.wake_at}}
            AND s.claim_seq IS NULL AND s.id <> ALL(%(refused)s::text[])
        ORDER BY s.wake_at
        LIMIT %(batch)s
        FOR NO KEY UPDATE SKIP LOCKED
    ) AS found
), entering AS MATERIALIZED (
    SELECT due.id, coalesce(due.seq, nextval('durable_line_seq')) AS seq FROM due
)
UPDATE durable_workflow_status AS w
SET {{enqueued_columns}}, wake_at = NULL, wait_topic = NULL, expires_at = NULL
FROM entering
WHERE w.id = ANY(ARRAY[entering.id]) AND w.status || '' = 'WAITING'
RETURNING w.id, w.queue, w.status
