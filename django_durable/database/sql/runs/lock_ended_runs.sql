-- Lock ended runs before deleting them, after any transactions that are sending them messages.
--   indexes    durable_workflow_status_pkey
--   locks      FOR UPDATE in id order: waits for senders, which hold FOR KEY SHARE until their message is committed
--   returns    their ids
SELECT w.id
FROM durable_workflow_status AS w
WHERE w.id = ANY(%(ids)s::text[]) AND w.status || '' = ANY(%(ended)s::text[])
ORDER BY w.id
FOR UPDATE
