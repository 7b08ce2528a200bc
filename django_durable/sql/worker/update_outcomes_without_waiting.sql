-- Write the outcomes of many runs, each guarded by its claim token. Skip runs that are locked.
-- An outcome that names a step is written only if that checkpoint exists, because a lock may have delayed it.
-- A row that changed after the statement began is skipped like a locked one: the update cannot see its new version.
--   rides on   durable_workflow_status_pkey, durable_step_output_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    array index from 0, whether waiters must be woken first; no row if the run was superseded or is locked
WITH ended AS MATERIALIZED (
    SELECT given.*, owned.*
    FROM unnest(
        %(ids)s::text[], %(tokens)s::uuid[], %(statuses)s::text[], %(outputs)s::text[], %(errors)s::text[],
        %(steps)s::int[]
    ) WITH ORDINALITY AS given (id, token, status, output, error, step, place)
    CROSS JOIN LATERAL (
        SELECT w.ctid AS address, w.awaited AND NOT %(wakes_waiters)s AS is_left
        FROM durable_workflow_status AS w
        -- ANY and ORDER BY, with sorts off, force the primary key: in a small table, reading all of durable_newest seems as cheap
        WHERE w.id = ANY(ARRAY[given.id]) AND w.claim_token = given.token
        ORDER BY w.id
        FOR NO KEY UPDATE SKIP LOCKED
    ) AS owned
    -- not EXISTS, for which the whole table may be read once instead
    WHERE given.step IS NULL OR (
        SELECT true FROM durable_step_output AS s WHERE s.workflow_id = given.id AND s.step = given.step
    )
), settled AS (
    UPDATE durable_workflow_status AS w
    SET {{outcome_columns}}
    FROM ended
    WHERE w.ctid = ended.address AND NOT ended.is_left
    RETURNING ended.place
)
SELECT settled.place::int - 1, false FROM settled
UNION ALL
SELECT ended.place::int - 1, true FROM ended WHERE ended.is_left
