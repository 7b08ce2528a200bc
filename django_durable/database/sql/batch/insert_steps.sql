-- Insert the checkpoints of a batch.
--   indexes    durable_step_output_pkey, to find conflicts
--   planner    ignores sorts, long-lived
--   locks      the rows it inserts
--   returns    the array index (from 0) of each checkpoint that is not skipped, and whether it is new
WITH given AS MATERIALIZED (
    SELECT s.* FROM {{given_steps}} WHERE s.workflow_id <> ALL({{skipped}})
), {{write_steps}}
