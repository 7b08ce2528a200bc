-- Enqueue ended or queued runs at a new position, and reset their counters.
--   indexes    durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    id of each run, and its previous error, status, started_at and completed_at
WITH chosen AS MATERIALIZED (
    SELECT w.id, w.error, w.status, w.started_at, w.completed_at
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
), entering AS MATERIALIZED (
    SELECT ordered.*, nextval('durable_line_seq') AS seq
    FROM (
        SELECT chosen.*
        FROM chosen
        JOIN (
            SELECT given.id, min(given.position) AS position
            FROM unnest(%(ids)s::text[]) WITH ORDINALITY AS given (id, position)
            GROUP BY given.id
        ) AS asked USING (id)
        ORDER BY asked.position
    ) AS ordered
)
UPDATE durable_workflow_status AS w
SET {{enqueued_columns}}, queue = coalesce(%(queue)s, w.queue), claims = 0, attempt = 0,
    deadline = (
        SELECT p.deadline
        FROM durable_workflow_status AS p
        WHERE %(of_parents)s AND p.id = w.parent_id AND w.deadline IS NOT NULL
    ),
    expires_at = NULL, started_at = NULL, completed_at = NULL, output = NULL, error = NULL, failed_attempts = NULL,
    wake_at = NULL, wait_topic = NULL,
    -- an operator may repeat a step that refuses repeats, but not by merely moving its run to another queue
    headers = CASE WHEN w.status = 'ENQUEUED' THEN w.headers ELSE w.headers - 'begun' END,
    -- a run whose cancelled body still executes keeps counting toward limits; another queue needs a new claim number
    claim_seq = CASE
        WHEN w.executor_id IS NULL THEN NULL
        WHEN coalesce(%(queue)s, w.queue) = w.queue THEN w.claim_seq
        ELSE nextval('durable_claim_seq')
    END
FROM entering
WHERE w.id = ANY(ARRAY[entering.id])
RETURNING w.id, entering.error, entering.status, entering.started_at, entering.completed_at
