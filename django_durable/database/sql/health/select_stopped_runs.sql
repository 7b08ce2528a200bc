-- Group the runs that have a mark from runs/stops.py, including those that are queued for another try. The `held` ones
-- come after all others, so this examines up to `most` runs in each of the two places.
--   indexes    durable_stopped
--   locks      nothing
--   returns    workflow, call or error class as JSON, whether arguments changed, whether any is held, count,
--              whether some runs were not examined, oldest run's id, and the different lists of changed parameters as JSON
SELECT w.name, split_part({{stop_mark}}, ',"record":', 1), {{has_changed_arguments}}, bool_or(w.needs_restart), count(*),
    greatest(sum(count(*) FILTER (WHERE w.needs_restart)) OVER (), sum(count(*) FILTER (WHERE NOT w.needs_restart)) OVER ())
        >= %(most)s,
    (array_agg(w.id ORDER BY w.created_at))[1],
    array_agg(DISTINCT split_part(split_part({{stop_mark}}, ',"parameters":', 2), '}', 1))
FROM (
    (
        SELECT w.id, w.name, w.error, w.created_at, false AS needs_restart FROM durable_workflow_status AS w
        WHERE {{is_stopped}} AND coalesce(w.delay_until, w.created_at) <= statement_timestamp() + %(held)s::interval
        ORDER BY coalesce(w.delay_until, w.created_at) LIMIT %(most)s
    ) UNION ALL (
        SELECT w.id, w.name, w.error, w.created_at, true FROM durable_workflow_status AS w
        WHERE {{is_stopped}} AND coalesce(w.delay_until, w.created_at) > statement_timestamp() + %(held)s::interval
            AND coalesce(w.delay_until, w.created_at) < {{awaiting_turn}}
        ORDER BY coalesce(w.delay_until, w.created_at) LIMIT %(most)s
    )
) AS w
GROUP BY 1, 2, 3
ORDER BY 4 DESC, 5 DESC, 1, 2
LIMIT %(groups)s
