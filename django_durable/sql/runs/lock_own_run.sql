-- Check that this execution still owns a run, and lock the run until the transaction ends.
--   rides on   durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE
--   returns    the server's start time and the transaction's id; nothing if the run was superseded
SELECT {{server_start}}, pg_current_xact_id()::text
FROM durable_workflow_status AS w
WHERE w.id = %(id)s AND w.claim_token = %(token)s
FOR NO KEY UPDATE
