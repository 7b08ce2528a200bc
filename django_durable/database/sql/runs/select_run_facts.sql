-- Read the facts that decide which commands may be applied to runs (runs/refusals.py).
-- The last three are expensive, and are read only if a command `starts_over`.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_undo_of_run, durable_children
--   locks      nothing
--   returns    the fields of RunFacts, for each run that exists
SELECT w.id, w.name, w.status, w.headers ->> 'follows', {{has_undo}}, {{undo_status}},
    w.delay_until IS NOT DISTINCT FROM {{awaiting_turn}},
    CASE w.status
        WHEN 'DELAYED' THEN w.attempt > 0 AND ({{stop_mark}} <> '') IS NOT TRUE
        WHEN 'WAITING' THEN (
            SELECT true FROM durable_step_output AS s WHERE s.workflow_id = w.id AND {{awaits_next_attempt}} LIMIT 1
        ) IS NOT NULL
        ELSE false
    END,
    CASE WHEN w.status = 'DELAYED' THEN {{has_changed_arguments}} END IS TRUE,
    CASE WHEN %(starts_over)s AND w.headers ? 'undo' THEN (
        SELECT min(u.step) FROM durable_undo AS u WHERE u.workflow_id = w.id
    ) END,
    CASE WHEN %(starts_over)s AND w.status IN ('ERROR', 'CANCELLED') THEN (
        WITH RECURSIVE descendants AS (
            SELECT c.id, c.headers, c.parent_step AS step FROM durable_workflow_status AS c WHERE c.parent_id = w.id
            UNION
            SELECT below.id, below.headers, descendants.step
            FROM descendants
            CROSS JOIN LATERAL (
                SELECT c.id, c.headers FROM durable_workflow_status AS c WHERE c.parent_id = descendants.id OFFSET 0
            ) AS below
        )
        SELECT max(w.step) FROM descendants AS w WHERE {{undo_status}} <> 'SUCCESS'
    ) END,
    %(starts_over)s AND strpos(w.input, %(selection)s) > 0
FROM durable_workflow_status AS w
WHERE w.id = ANY(%(ids)s::text[])
