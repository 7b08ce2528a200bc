-- Lock the given runs until the transaction ends. Skip those that another transaction has locked.
--   rides on   durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED in id order
--   returns    the locked ids
SELECT w.id
FROM durable_workflow_status AS w
WHERE w.id = ANY(%(ids)s::text[])
ORDER BY w.id
FOR NO KEY UPDATE SKIP LOCKED
