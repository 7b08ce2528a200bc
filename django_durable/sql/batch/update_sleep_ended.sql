-- Record when a sleep ended, so that a replay ends it in the same order relative to the body's other branches.
--   indexes    durable_step_output_pkey
--   locks      the rows it writes
--   returns    the run's id
WITH {{own_run}}, ended AS (
    UPDATE durable_step_output AS s
    SET completed_at = greatest(clock_timestamp(), to_timestamp(%(until)s))
    WHERE s.workflow_id = (SELECT owned.id FROM owned) AND s.step = %(step)s
)
SELECT owned.id FROM owned
