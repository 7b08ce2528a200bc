-- The ids of the runs that keep the finished run `w` from being pruned, until they succeed or are deleted.
-- A parent keeps its children: it may need their results when it continues or is retried.
-- The exception is a child that ended before its parent last continued as new, unless the new round has started it
-- again or has its id in its arguments, messages or events. A payload that is not plain JSON may hide the id.
-- A follow-up keeps the run that it follows.
SELECT starter.id FROM durable_workflow_status AS starter
WHERE starter.id = w.parent_id AND starter.status <> 'SUCCESS' AND CASE
    WHEN w.completed_at < (starter.headers ->> 'restarted_at')::timestamptz THEN EXISTS (
        SELECT
        FROM (
            SELECT starter.input, starter.serialization
            UNION ALL
            SELECT m.payload, m.serialization
            FROM durable_message AS m
            WHERE m.workflow_id = starter.id AND m.consumed_step IS NULL
            UNION ALL
            SELECT m.payload, m.serialization
            FROM durable_message AS m
            WHERE m.workflow_id = starter.id AND m.consumed_step > 0
            UNION ALL
            SELECT e.value, e.serialization FROM durable_event AS e WHERE e.workflow_id = starter.id
        ) AS known (payload, serialization)
        WHERE known.serialization <> 'json' OR strpos(known.payload, to_json(w.id)::text) > 0
    ) OR (
        SELECT true FROM durable_step_output AS s WHERE s.workflow_id = starter.id AND s.child = w.id LIMIT 1
    ) IS NOT NULL
    ELSE true
END
UNION ALL
SELECT f.id {{follow_ups}} AND w.headers ? 'follow_ups' AND f.status <> 'SUCCESS'
