-- Find out whether a run is free of any lock of other transactions. Roll back afterwards.
--   indexes    durable_workflow_status_pkey
--   locks      FOR UPDATE SKIP LOCKED
--   returns    the id; nothing if it is locked
SELECT w.id FROM durable_workflow_status AS w WHERE w.id = %(id)s FOR UPDATE SKIP LOCKED
