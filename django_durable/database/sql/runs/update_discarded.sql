-- Cancel runs without their undos and failure handlers.
--   indexes    durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    nothing
UPDATE durable_workflow_status AS w
SET {{cancelled_columns}}, {{dequeued_columns}}, headers = w.headers - 'undo' - 'on_failure'
WHERE w.id = ANY(%(ids)s::text[])
