-- Delay runs that were just requeued if a worker is still executing their cancelled body.
--   indexes    durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    the ids
UPDATE durable_workflow_status AS w
SET status = 'DELAYED', delay_until = statement_timestamp(), {{dequeued_columns}}
WHERE w.id = ANY(%(ids)s::text[]) AND w.cancelled_claim IS NOT NULL AND w.status || '' = 'ENQUEUED'
RETURNING w.id
