-- Record the outcome of a step from within that step, which may be in another process than the worker's writer.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey
--   locks      FOR NO KEY UPDATE; a shared advisory lock, which nobody waits for
--   returns    whether the checkpoint is new; nothing if the run was superseded
WITH {{own_step}}
SELECT EXISTS (SELECT FROM recorded) FROM owned
