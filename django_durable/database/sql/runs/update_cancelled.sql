-- Cancel runs.
--   indexes    durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    the ids of the cancelled runs
UPDATE durable_workflow_status AS w
SET {{cancelled_columns}}, {{dequeued_columns}}
WHERE w.id = ANY(%(ids)s::text[])
RETURNING w.id
