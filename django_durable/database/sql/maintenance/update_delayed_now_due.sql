-- Move the delayed runs that are due into their queues.
--   indexes    durable_due, durable_workflow_status_pkey
--   planner    no sorts
--   locks      FOR UPDATE SKIP LOCKED, in delay_until order
--   returns    id, queue, status; triggers keep a run delayed if it has to wait for its turn, and wake a stopped one
WITH due AS MATERIALIZED (
    SELECT w.id, w.seq, w.delay_until
    FROM durable_workflow_status AS w
    WHERE w.status = 'DELAYED' AND {{is_due w.delay_until}} AND w.executor_id IS NULL
        AND w.id <> ALL(%(refused)s::text[])
    ORDER BY w.delay_until
    LIMIT %(batch)s
    FOR UPDATE SKIP LOCKED
), entering AS MATERIALIZED (
    SELECT ordered.id, coalesce(ordered.seq, nextval('durable_line_seq')) AS seq
    FROM (SELECT * FROM due ORDER BY due.delay_until, due.id) AS ordered
)
UPDATE durable_workflow_status AS w
SET {{enqueued_columns}}, due_at = w.delay_until,
    deduplication_id = CASE WHEN w.headers @> '{"bounces": true}' THEN NULL ELSE w.deduplication_id END
FROM entering
WHERE w.id = ANY(ARRAY[entering.id]) AND w.status || '' = 'DELAYED'
RETURNING w.id, w.queue, w.status
