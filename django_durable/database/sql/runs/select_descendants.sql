-- Find the descendants that a cancel, a timeout or a resume of the given runs reaches. None is below a run that has
-- succeeded, or is one that another caller has asked for too.
--   indexes    durable_workflow_status_pkey, durable_children
--   locks      nothing
--   returns    the fields of runs.descendants.Descendant
--
-- Parameters:
--   verb         'resume' finds the runs that were cancelled with the given ones. The others find unfinished runs.
--   before_step  the step from which the given runs start their children again; null for none
WITH RECURSIVE parents AS (
    -- The given runs. A fork has also taken over the children whose start it has copied, once its original has stopped.
    SELECT w.id, w.id AS root, {{cancel_time}} AS cancelled_at, (w.deadline <= w.completed_at) IS TRUE AS has_timed_out,
        w.forked_from, w.created_at, w.activity, w.headers ? 'restarts' AS has_rounds, 2147483647 AS copied_until
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[]) AND w.status || '' <> 'SUCCESS'
    UNION ALL
    SELECT w.id, fork.root, fork.cancelled_at, fork.has_timed_out, w.forked_from, w.created_at, w.activity,
        w.headers ? 'restarts', least(fork.copied_until, (entry ->> 'step')::int)
    FROM parents AS fork
    CROSS JOIN LATERAL (SELECT * FROM durable_workflow_status AS w WHERE w.id = fork.forked_from OFFSET 0) AS w
    CROSS JOIN LATERAL jsonb_array_elements(w.activity) AS entry
    WHERE w.status IN ('ERROR', 'CANCELLED') AND w.created_at < fork.created_at
        AND entry ->> 'event' = 'fork' AND entry ->> 'run' = fork.id
), family AS (
    -- Their children, except those that another fork still relies on.
    SELECT w.id, parent.root AS above, parent.root, parent.cancelled_at, parent.has_timed_out,
        {{is_reached parent.cancelled_at}} AS is_found,
        CASE WHEN w.deadline <= w.completed_at THEN w.deadline ELSE parent.cancelled_at END AS last_timeout,
        (greatest(w.parent_step, 1) >= %(before_step)s::int) IS TRUE AS is_left
    FROM parents AS parent
    CROSS JOIN LATERAL (
        SELECT coalesce(max(coalesce((entry ->> 'step')::int, 2147483647)), 1) AS copied_until
        FROM jsonb_array_elements(parent.activity) AS entry
        WHERE %(verb)s::text <> 'resume' AND entry ->> 'event' = 'fork' AND entry ->> 'run' <> ALL(%(ids)s::text[]) AND (
            SELECT f.status NOT IN ('ERROR', 'CANCELLED') FROM durable_workflow_status AS f WHERE f.id = entry ->> 'run'
        )
    ) AS other_forks
    CROSS JOIN LATERAL (SELECT * FROM durable_workflow_status AS w WHERE w.parent_id = parent.id OFFSET 0) AS w
    -- The children of a task have step 0.
    WHERE {{may_be_reached}} AND greatest(w.parent_step, 1) BETWEEN other_forks.copied_until AND parent.copied_until - 1
        -- A call that is made again starts a new child, unless it has its own id or belongs to an earlier round.
        AND (
            greatest(w.parent_step, 1) >= %(before_step)s::int AND NOT parent.has_rounds
            AND (w.parent_step = 0 OR starts_with(w.id, parent.id || '-' || w.parent_step))
        ) IS NOT TRUE
    UNION ALL
    SELECT w.id, CASE WHEN parent.is_found THEN parent.id ELSE parent.above END, parent.root, parent.cancelled_at,
        parent.has_timed_out, {{is_reached parent.last_timeout}},
        CASE WHEN w.deadline <= w.completed_at THEN w.deadline ELSE parent.last_timeout END, parent.is_left
    FROM family AS parent
    CROSS JOIN LATERAL (SELECT * FROM durable_workflow_status AS w WHERE w.parent_id = parent.id OFFSET 0) AS w
    WHERE {{may_be_reached}}
)
SELECT family.id, family.above, family.root, family.cancelled_at, family.is_left
FROM family
WHERE family.is_found
