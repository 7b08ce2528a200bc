-- Write the outcomes of many runs, each guarded by its claim token. Skip runs that are locked.
-- An outcome that names a step is written only if that checkpoint exists, because a lock may have delayed it.
--   rides on   durable_workflow_status_pkey, durable_step_output_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED in id order
--   returns    array index from 0, whether waiters must be woken first; no row if the run was superseded or is locked
WITH ended AS MATERIALIZED (
    SELECT *
    FROM unnest(
        %(ids)s::text[], %(tokens)s::uuid[], %(statuses)s::text[], %(outputs)s::text[], %(errors)s::text[],
        %(steps)s::int[]
    ) WITH ORDINALITY AS ended (id, token, status, output, error, step, place)
    -- not EXISTS, for which the whole table may be read once instead
    WHERE ended.step IS NULL OR (
        SELECT true FROM durable_step_output AS s WHERE s.workflow_id = ended.id AND s.step = ended.step
    )
), owned AS MATERIALIZED (
    SELECT w.id, w.claim_token, w.awaited AND NOT %(wakes_waiters)s AS is_left
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
    ORDER BY w.id
    FOR NO KEY UPDATE SKIP LOCKED
), {{update_owned_outcomes}}
