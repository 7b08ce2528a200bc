-- Lock a run so that it cannot set an event while another run decides whether to wait for that event.
--   rides on   durable_workflow_status_pkey
--   locks      FOR SHARE: waits for an event that is being set
--   returns    the id; nothing if there is no such run yet
SELECT w.id
FROM durable_workflow_status AS w
WHERE w.id = %(workflow)s
FOR SHARE
