-- Read the facts that decide which commands may be applied to runs (runs/refusals.py).
-- The last four are expensive, and are read only if a command `starts_over`. Duplicates are looked for in `queue`,
-- or in each run's own if that is null. The two before those are read only for runs that were chosen `by_filter`.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_undo_of_run, durable_children,
--              durable_deduplication, durable_unique_call, durable_turn_order, durable_limit_key
--   locks      nothing
--   returns    the fields of RunFacts, for each run that exists
WITH RECURSIVE family AS (
    -- The failed and cancelled runs, with their descendants. Each is visited once, however many ancestors are selected.
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE %(starts_over)s AND w.id = ANY(%(ids)s::text[]) AND w.status || '' IN ('ERROR', 'CANCELLED')
    UNION
    SELECT child.id
    FROM family
    CROSS JOIN LATERAL (SELECT c.id FROM durable_workflow_status AS c WHERE c.parent_id = family.id OFFSET 0) AS child
), not_undone AS (
    -- The calls that started a run whose undo has yet to succeed, or one of its ancestors.
    SELECT w.parent_id AS id, w.parent_step AS step
    FROM family
    CROSS JOIN LATERAL (
        SELECT w.id, w.parent_id, w.parent_step, w.headers FROM durable_workflow_status AS w WHERE w.id = family.id OFFSET 0
    ) AS w
    WHERE {{undo_status}} <> 'SUCCESS'
    UNION
    SELECT w.parent_id, w.parent_step
    FROM not_undone
    CROSS JOIN LATERAL (
        SELECT w.parent_id, w.parent_step FROM durable_workflow_status AS w WHERE w.id = not_undone.id OFFSET 0
    ) AS w
), last_children AS (
    -- The last such call of each run. Unlike a join, a lookup in this object is quick whatever the statistics say.
    SELECT jsonb_object_agg(last.id, last.step) AS steps
    FROM (SELECT id, max(step) AS step FROM not_undone WHERE id IS NOT NULL GROUP BY id) AS last
), lines AS (
    -- The ordered keys of the runs that have ended without success.
    SELECT DISTINCT w.limit_key || '' AS limit_key
    FROM durable_workflow_status AS w
    WHERE %(by_filter)s AND w.id = ANY(%(ids)s::text[]) AND {{is_ordered}}
        AND w.status || '' IN ('ERROR', 'CANCELLED', 'MAX_RECOVERY_ATTEMPTS_EXCEEDED')
), last_in_line AS (
    -- The newest run of each that has succeeded, or still may.
    SELECT jsonb_object_agg(lines.limit_key, newest.id) AS ids
    FROM lines
    CROSS JOIN LATERAL (
        SELECT w.id
        FROM durable_workflow_status AS w
        WHERE w.limit_key = lines.limit_key AND {{is_ordered}}
            AND w.status || '' NOT IN ('ERROR', 'CANCELLED', 'MAX_RECOVERY_ATTEMPTS_EXCEEDED')
        ORDER BY w.created_at DESC, coalesce(w.parent_step, 0) DESC, length(w.id) DESC, w.id DESC
        LIMIT 1
    ) AS newest
)
SELECT w.id, w.name, w.status, w.queue, w.completed_at, w.headers ->> 'follows', {{has_undo}}, {{undo_status}},
    w.cancelled_claim IS NOT NULL, w.delay_until IS NOT DISTINCT FROM {{awaiting_turn}},
    CASE w.status
        WHEN 'DELAYED' THEN w.attempt > 0 AND ({{stop_mark}} <> '') IS NOT TRUE
        WHEN 'WAITING' THEN (
            SELECT true FROM durable_step_output AS s WHERE s.workflow_id = w.id AND {{awaits_next_attempt}} LIMIT 1
        ) IS NOT NULL
        ELSE false
    END,
    CASE WHEN w.completed_at IS NULL THEN {{has_changed_arguments}} END IS TRUE,
    CASE
        WHEN NOT w.headers ? 'begun' OR w.status = 'SUCCESS' THEN false
        WHEN w.status = 'ERROR' THEN {{error_class}} = ANY(%(interruptions)s::text[])
        ELSE true
    END,
    w.headers ? 'begun' AND w.status <> 'SUCCESS', w.headers ? 'task', w.headers #>> '{on_failure,name}',
    kept.start, kept.deadline, kept.expires_at, kept.was_late,
    (least(kept.deadline, kept.expires_at) <= statement_timestamp()) IS TRUE,
    kept.deduplication_id, w.headers ->> 'unique_call',
    CASE WHEN kept.deduplication_id IS NOT NULL THEN coalesce(
        (
            SELECT d.id FROM durable_workflow_status AS d
            WHERE d.queue = target.queue AND d.deduplication_id = kept.deduplication_id
        ),
        (
            SELECT d.id FROM durable_workflow_status AS d
            WHERE d.queue || '' = target.queue AND d.deduplication_id IS NOT NULL AND d.headers ? 'unique_call'
                AND d.headers ->> 'unique_call' = w.headers ->> 'unique_call'
                AND w.headers ? 'unique_call' -- For any other run, this skips the scan.
        ),
        -- A run that follows or replaces has given up the column. See durable_hold_new_run.
        (
            SELECT t.workflow_id FROM durable_turn AS t
            WHERE t.key IN (
                'deduplication ' || target.queue || E'\x1f' || kept.deduplication_id,
                'deduplication ' || target.queue || E'\x1f' || (w.headers ->> 'unique_call')
            ) AND t.state <> 'left' AND (
                SELECT d.completed_at IS NULL AND NOT d.headers ? 'after'
                FROM durable_workflow_status AS d
                WHERE d.id = t.workflow_id
            )
            LIMIT 1
        )
    ) END,
    CASE WHEN {{is_ordered}} AND w.status <> 'SUCCESS' THEN (
        -- This is the order of sort_by_turn().
        SELECT (d.created_at, coalesce(d.parent_step, 0), length(d.id), d.id)
            > (w.created_at, coalesce(w.parent_step, 0), length(w.id), w.id)
        FROM durable_workflow_status AS d
        WHERE d.id = (SELECT ids FROM last_in_line) ->> w.limit_key
    ) END IS TRUE,
    CASE WHEN %(by_filter)s AND w.status = 'CANCELLED' THEN (
        SELECT child.cancelled_at = {{cancel_time}} OR w.deadline <= w.completed_at AND w.deadline <= child.timeout
        FROM (SELECT w.parent_id, w.cancelled_at, CASE WHEN w.deadline <= w.completed_at THEN w.deadline END AS timeout) AS child,
            durable_workflow_status AS w
        WHERE w.id = child.parent_id AND w.status || '' = 'CANCELLED'
    ) END IS TRUE,
    CASE WHEN %(starts_over)s AND {{has_undo}} THEN (
        SELECT f.id {{follow_ups}} AND f.name = w.headers #>> '{undo,name}' LIMIT 1
    ) END,
    CASE WHEN %(starts_over)s AND w.headers ? 'undo' THEN (
        SELECT min(u.step) FROM durable_undo AS u WHERE u.workflow_id = w.id
    ) END,
    CASE WHEN w.status IN ('ERROR', 'CANCELLED') THEN ((SELECT steps FROM last_children) ->> w.id)::int END,
    %(starts_over)s AND strpos(w.input, %(selection)s) > 0
FROM durable_workflow_status AS w
{{kept_options}}
CROSS JOIN LATERAL (SELECT coalesce(%(queue)s::text, w.queue)) AS target (queue)
WHERE w.id = ANY(%(ids)s::text[])
