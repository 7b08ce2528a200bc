-- Add headers to a run.
--   indexes    durable_workflow_status_pkey
--   locks      nothing new
--   returns    nothing
WITH {{own_run}}
UPDATE durable_workflow_status AS w
SET headers = {{added_headers}}
FROM owned WHERE w.id = owned.id
