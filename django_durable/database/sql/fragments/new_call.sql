-- One row if a durable call may take effect: the batch doesn't skip it, and no earlier attempt has recorded it.
-- A call from inside a step has no name, and is never recorded.
known AS MATERIALIZED (
    SELECT s.output, s.serialization
    FROM durable_step_output AS s
    WHERE s.workflow_id = %(id)s::text AND s.step = %(step)s::int AND %(name)s::text IS NOT NULL
), new_call AS MATERIALIZED (
    SELECT %(output)s::text AS output, %(record_serialization)s::text AS serialization
    WHERE %(id)s::text <> ALL({{skipped}}) AND NOT EXISTS (SELECT FROM known)
)
