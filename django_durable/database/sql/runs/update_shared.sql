-- Mark an unfinished run as serving calls about other rows too. See runs/deleted_rows.py.
--   indexes    durable_workflow_status_pkey
--   locks      the row
--   returns    its id; nothing if it has ended
UPDATE durable_workflow_status AS w
SET headers = w.headers || '{"shared": true}'
WHERE w.id = %(id)s AND w.status || '' IN ('DELAYED', 'ENQUEUED', 'PENDING', 'WAITING')
RETURNING w.id
