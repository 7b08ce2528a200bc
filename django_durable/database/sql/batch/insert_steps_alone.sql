-- Write a batch of nothing but checkpoints in one statement. It leaves out a run that is locked or superseded, or that
-- lacks its previous checkpoint, and a full batch then finds out why. The advisory lock is that of lock_writers.
-- The join may reorder the checkpoints, so they are sorted again: a replay delivers results in the order of their times.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey
--   planner    long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED; a shared advisory lock, which nobody waits for
--   returns    the array index (from 0) of each checkpoint that is not left out, and whether it is new
WITH owned AS MATERIALIZED (
    SELECT w.id, w.claim_token, w.executor_id
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
    FOR NO KEY UPDATE SKIP LOCKED
), given AS MATERIALIZED (
    SELECT s.*, pg_advisory_xact_lock_shared({{executor_mark}}, hashtext(owned.executor_id::text)) IS NULL,
        {{commit_to_disk}}
    FROM {{given_steps}}
    JOIN owned ON owned.id = s.workflow_id AND owned.claim_token = s.token
    WHERE s.previous IS NULL
        OR (SELECT true FROM durable_step_output AS p WHERE p.workflow_id = owned.id AND p.step = s.previous)
    ORDER BY s.position
), {{write_steps}}
