-- Insert checkpoints for many runs. Each is written only if its claim token still matches.
--   rides on   durable_workflow_status_pkey, durable_step_output_pkey
--   locks      the runs FOR NO KEY UPDATE in id order, so that no worker takes one over between check and commit
--   returns    array index (from 0) of each checkpoint, and whether it is new; omits runs that were superseded
WITH owned AS MATERIALIZED (
    SELECT w.id, w.claim_token
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
    ORDER BY w.id
    FOR NO KEY UPDATE
), {{insert_owned_steps}}
