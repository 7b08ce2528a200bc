-- Give queued runs the current transaction id, so that workers find them. Loaded rows have ids from another server.
--   indexes    durable_tail
--   locks      all queued runs
--   returns    nothing
UPDATE durable_workflow_status AS w
SET enqueued_xid = pg_current_xact_id()
WHERE w.enqueued_xid IS NOT NULL
