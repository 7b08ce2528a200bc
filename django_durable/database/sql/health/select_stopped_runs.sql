-- Group the delayed runs that have a mark from runs/stops.py. Those that workers keep trying are due within minutes,
-- and the `held` ones come after all others, so this examines up to `most` runs in each of the two places.
--   indexes    durable_due
--   locks      nothing
--   returns    workflow, call or error class as JSON, whether arguments changed, whether held, count, oldest run's id
SELECT w.name, split_part({{stop_mark}}, ',"record":', 1), {{has_changed_arguments}}, w.needs_restart, count(*),
    (array_agg(w.id ORDER BY w.created_at))[1]
FROM (
    (
        SELECT w.id, w.name, w.error, w.created_at, false AS needs_restart FROM durable_workflow_status AS w
        WHERE w.status = 'DELAYED' AND w.delay_until <= statement_timestamp() + %(held)s::interval
        ORDER BY w.delay_until LIMIT %(most)s
    ) UNION ALL (
        SELECT w.id, w.name, w.error, w.created_at, true FROM durable_workflow_status AS w
        WHERE w.status = 'DELAYED' AND w.delay_until > statement_timestamp() + %(held)s::interval
            AND w.delay_until < {{awaiting_turn}}
        ORDER BY w.delay_until LIMIT %(most)s
    )
) AS w
WHERE {{stop_mark}} <> ''
GROUP BY 1, 2, 3, 4
ORDER BY 4 DESC, 5 DESC, 1, 2
LIMIT %(groups)s
