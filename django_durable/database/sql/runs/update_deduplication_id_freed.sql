-- Clear a run's deduplication id so that a new run can use it. The `turn` header makes the new run wait for this one.
--   indexes    durable_workflow_status_pkey
--   locks      the row, which the transaction has already locked
--   returns    nothing
UPDATE durable_workflow_status AS w
SET deduplication_id = NULL, headers = w.headers || jsonb_build_object('turn', %(key)s::text)
WHERE w.id = %(id)s
