-- Lock the receivers of messages, so that they cannot suspend until the messages are committed.
--   indexes    durable_workflow_status_pkey
--   locks      FOR KEY SHARE in id order; this blocks only a run that is about to suspend, or a deletion
--   returns    the id and status of each that exists
SELECT w.id, w.status
FROM durable_workflow_status AS w
WHERE w.id = ANY(%(ids)s::text[])
ORDER BY w.id
FOR KEY SHARE
