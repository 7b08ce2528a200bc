-- Delete the checkpoint that marks a call as cancelled, so that the call can run and be recorded.
--   indexes    durable_step_output_pkey
--   locks      the rows it writes
--   returns    the run's id
WITH {{own_run}}, forgotten AS (
    DELETE FROM durable_step_output AS s
    WHERE s.workflow_id = (SELECT owned.id FROM owned) AND s.step = %(step)s AND s.name = %(name)s
)
SELECT owned.id FROM owned
