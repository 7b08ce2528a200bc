-- Find out whether a run has been retried, resumed, rewound or forked since it last recorded a step or continued as new.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey
--   locks      nothing
--   returns    one row if it has
SELECT true
FROM durable_workflow_status AS w
WHERE w.id = %(id)s::text AND greatest(
    CASE WHEN w.forked_from IS NOT NULL THEN w.created_at END,
    (
        SELECT max((entry ->> 'at')::timestamptz)
        FROM jsonb_array_elements({{earlier_activity}}) AS entry
        WHERE entry ->> 'event' IN ('retry', 'resume', 'rewind')
    )
) > greatest(
    '-infinity',
    (w.headers ->> 'restarted_at')::timestamptz,
    (SELECT max(s.completed_at) FROM durable_step_output AS s WHERE s.workflow_id = w.id AND s.step > 0)
)
