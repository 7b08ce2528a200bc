-- Find the cancelled duplicate whose code keeps a run from starting.
--   indexes    durable_workflow_status_pkey, durable_stopping
--   locks      nothing
--   returns    its id, or null; nothing if the run doesn't exist
SELECT {{stopping_duplicate}} FROM durable_workflow_status AS w WHERE w.id = %(id)s::text
