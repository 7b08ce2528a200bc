-- Record when a sleep ended, so that a replay ends it in the same order relative to the body's other branches.
--   rides on   durable_workflow_status_pkey, durable_step_output_pkey
--   locks      the run's row, then the checkpoint
--   returns    the server's start time; nothing if the run was superseded
WITH owned AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.id = %(id)s AND w.claim_token = %(token)s
    FOR NO KEY UPDATE
), ended AS (
    UPDATE durable_step_output AS s
    SET completed_at = greatest(clock_timestamp(), to_timestamp(%(until)s))
    FROM owned
    WHERE s.workflow_id = owned.id AND s.step = %(step)s
)
SELECT {{server_start}} FROM owned
