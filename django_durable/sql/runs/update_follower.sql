-- Give a run that has not started the arguments, options and context of a later call. Its start time stays.
-- Workers skip the run until this transaction ends. The new transaction id makes their cursors find it then.
--   rides on   durable_workflow_status_pkey
--   locks      the row, which the transaction has already locked
--   returns    nothing
UPDATE durable_workflow_status AS w
SET {{replaced_call_columns}}, headers = %(headers)s::jsonb,
    enqueued_xid = CASE WHEN w.enqueued_xid IS NOT NULL THEN pg_current_xact_id() END
WHERE w.id = %(id)s
