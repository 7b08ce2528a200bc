-- Mark an unfinished run as serving other calls too, so that a deleted row or its parent's cancel spares it.
--   indexes    durable_workflow_status_pkey
--   locks      the row
--   returns    its id; nothing if it has ended
UPDATE durable_workflow_status AS w
SET headers = w.headers || %(headers)s::jsonb
WHERE w.id = %(id)s AND w.status || '' IN ('DELAYED', 'ENQUEUED', 'PENDING', 'WAITING')
RETURNING w.id
