-- Keep a queued or delayed run from starting until this transaction ends. Claims skip locked rows.
-- The lock is shared, so that callers who enqueue the same run do not wait for each other.
--   rides on   durable_workflow_status_pkey
--   locks      the row, FOR SHARE
--   returns    the id; nothing if the run has started
SELECT w.id
FROM durable_workflow_status AS w
WHERE w.id = %(id)s AND w.status || '' IN ('DELAYED', 'ENQUEUED')
FOR SHARE
