-- Record the result in `done` as the checkpoint of a durable call.
recorded AS (
    INSERT INTO durable_step_output (
        workflow_id, step, name, output, serialization, key, digest, attempts, started_at, completed_at
    )
    SELECT %(id)s::text, %(step)s::int, %(name)s::text, done.output, done.serialization, %(call_key)s::text,
        %(digest)s::text, 1, clock_timestamp(), clock_timestamp()
    FROM done
    WHERE %(name)s::text IS NOT NULL
)
