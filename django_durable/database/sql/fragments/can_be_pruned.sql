-- Whether the run `w` finished more than `age` ago, but not before `after`, and nothing needs it any more.
-- Children are kept while their parent has not succeeded: it may need their results when it continues or is retried.
-- The exception is a child that ended before its parent last continued as new, unless the new round has started it
-- again or has its id in its arguments, messages or events. A payload that is not plain JSON may hide the id.
-- A run is also kept while one of its follow-ups has not succeeded, or if it is quarantined and has steps to undo.
-- An undo that has not succeeded is kept as long as its run, because only the undo shows that steps remain to be undone.
-- The run of a StartBackfill is kept unless it succeeded, because RequireBackfill passes if it is missing.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
w.executor_id IS NULL
    AND w.completed_at >= coalesce(%(after)s::timestamptz, '-infinity')
    AND w.completed_at < statement_timestamp() - make_interval(secs => extract(epoch FROM %(age)s::interval)::float8)
    AND NOT (w.headers ? 'follow_ups' AND (SELECT true {{follow_ups}} AND f.status <> 'SUCCESS' LIMIT 1) IS NOT NULL)
    AND NOT (w.headers ? 'undo' AND w.status = 'MAX_RECOVERY_ATTEMPTS_EXCEEDED')
    AND (w.status = 'SUCCESS' OR w.name <> 'django_durable.undo' OR (
        SELECT true FROM durable_workflow_status AS undone
        WHERE undone.id = w.headers ->> 'follows' AND undone.headers -> 'follow_ups' ? w.id
    ) IS NULL)
    AND (w.status = 'SUCCESS' OR NOT w.headers ? 'is_backfill')
    AND (
        SELECT true FROM durable_workflow_status AS starter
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
    ) IS NULL
