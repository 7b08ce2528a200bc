-- Take the deduplication id from a run, and make sure that it has a place under the key, so that the next run waits.
--   indexes    durable_workflow_status_pkey
--   locks      the row, which the transaction has already locked
--   returns    nothing
UPDATE durable_workflow_status AS w
SET deduplication_id = NULL, headers = w.headers || jsonb_build_object('turn', %(key)s::text)
WHERE w.id = %(id)s
