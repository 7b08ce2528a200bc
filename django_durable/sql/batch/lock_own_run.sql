-- Wait for the lock on a run, so that the batch that follows in the same transaction doesn't skip it.
--   rides on   durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE
--   returns    nothing that the caller uses
SELECT
FROM durable_workflow_status AS w
WHERE w.id = %(id)s AND w.claim_token = %(token)s
FOR NO KEY UPDATE
