-- Find the descendants that a cancel, a timeout or a resume of the given runs reaches. None is below a run that has
-- succeeded.
--   indexes    durable_workflow_status_pkey, durable_children
--   locks      nothing
--   returns    the fields of runs.descendants.Descendant
--
-- Parameters:
--   verb         'resume' finds the runs that were cancelled with the given ones. The others find unfinished runs.
--   before_step  ignore the children that the given runs have started at this step or later; null for no limit
WITH RECURSIVE family AS (
    SELECT w.id, w.id AS above, w.id AS root, {{cancel_time}} AS cancelled_at, false AS is_found, (
        -- A fork relies on the children whose start it has copied. This is the first step that none has.
        SELECT max(coalesce((entry ->> 'step')::int, 2147483647))
        FROM jsonb_array_elements(w.activity) AS entry
        WHERE %(verb)s::text <> 'resume' AND entry ->> 'event' = 'fork' AND (
            SELECT f.status NOT IN ('ERROR', 'CANCELLED') FROM durable_workflow_status AS f WHERE f.id = entry ->> 'run'
        )
    ) AS from_step
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[]) AND w.status || '' <> 'SUCCESS'
    UNION ALL
    SELECT child.id, CASE WHEN family.is_found THEN family.id ELSE family.above END, family.root, family.cancelled_at,
        child.is_found, NULL
    FROM family
    CROSS JOIN LATERAL (
        SELECT w.id, CASE
            WHEN %(verb)s::text = 'resume' THEN (w.status = 'CANCELLED' AND w.cancelled_at = family.cancelled_at) IS TRUE
            ELSE w.completed_at IS NULL
        END AS is_found
        FROM durable_workflow_status AS w
        WHERE w.parent_id = family.id AND w.status <> 'SUCCESS'
            AND (%(verb)s::text <> 'time_out' OR w.times_out_with_parent)
            -- The children of a task have step 0.
            AND (greatest(w.parent_step, 1) < family.from_step) IS NOT TRUE
            AND (family.id = family.root AND greatest(w.parent_step, 1) >= %(before_step)s::int) IS NOT TRUE
        OFFSET 0
    ) AS child
    -- This visits each run once, even if a reused id has formed a cycle.
    WHERE child.id NOT IN (SELECT unnest(%(ids)s::text[]))
)
SELECT family.id, family.above, family.root, family.cancelled_at FROM family WHERE family.is_found
