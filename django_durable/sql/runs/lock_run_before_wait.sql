-- Lock a run before it decides whether to suspend, so that it cannot miss a message that is being sent.
--   rides on   durable_workflow_status_pkey
--   locks      FOR UPDATE: waits for senders, which hold FOR KEY SHARE until their message is committed
--   returns    the id; nothing if the run was superseded
SELECT w.id
FROM durable_workflow_status AS w
WHERE w.id = %(id)s AND w.claim_token = %(token)s
FOR UPDATE
