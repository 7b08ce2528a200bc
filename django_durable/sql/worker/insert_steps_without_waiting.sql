-- Insert the checkpoints of many runs, each guarded by its claim token. Skip runs that are locked.
--   rides on   durable_workflow_status_pkey, durable_step_output_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED in id order
--   returns    array index from 0, whether the checkpoint is new; no row if the run was superseded or is locked
WITH owned AS MATERIALIZED (
    SELECT w.id, w.claim_token
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
    ORDER BY w.id
    FOR NO KEY UPDATE SKIP LOCKED
), {{insert_owned_steps}}
