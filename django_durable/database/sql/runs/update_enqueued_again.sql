-- Enqueue runs at a new position. Ended runs start afresh, with new counters and a new timeout.
-- Runs that are queued already only change their place.
--   indexes    durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    id of each run, and its previous error, status, started_at, completed_at and delay_until
WITH chosen AS MATERIALIZED (
    SELECT w.id, w.error, w.status, w.started_at, w.completed_at, w.delay_until, w.status = 'ENQUEUED' AS is_queued,
        kept.deduplication_id, kept.deadline, kept.expires_at, kept.headers
    FROM durable_workflow_status AS w
    {{kept_options}}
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
SET {{enqueued_columns}}, queue = coalesce(%(queue)s, w.queue),
    claims = CASE WHEN is_queued THEN w.claims ELSE 0 END,
    attempt = CASE WHEN is_queued THEN w.attempt ELSE 0 END,
    failed_attempts = CASE WHEN is_queued THEN w.failed_attempts END,
    deduplication_id = CASE WHEN is_queued THEN w.deduplication_id ELSE entering.deduplication_id END,
    expires_at = CASE WHEN is_queued THEN w.expires_at ELSE entering.expires_at END,
    deadline = CASE WHEN is_queued THEN w.deadline ELSE entering.deadline END,
    error = CASE WHEN is_queued THEN w.error END,
    headers = CASE
        WHEN is_queued THEN w.headers
        -- Before 0.13.0, a child had a copy of its parent's deadline, which it loses here.
        WHEN w.parent_id IS NOT NULL AND w.deadline IS NOT NULL AND NOT w.headers ? 'deadline'
            THEN entering.headers || '{"times_out_with_parent": true}'
        ELSE entering.headers
    END,
    started_at = NULL, completed_at = NULL, cancelled_at = NULL, output = NULL, wake_at = NULL, wait_topic = NULL,
    -- a run whose cancelled body still executes keeps counting toward limits; another queue needs a new claim number
    claim_seq = CASE
        WHEN w.executor_id IS NULL THEN NULL
        WHEN coalesce(%(queue)s, w.queue) = w.queue THEN w.claim_seq
        ELSE nextval('durable_claim_seq')
    END
FROM entering
WHERE w.id = ANY(ARRAY[entering.id])
RETURNING w.id, entering.error, entering.status, entering.started_at, entering.completed_at, entering.delay_until
