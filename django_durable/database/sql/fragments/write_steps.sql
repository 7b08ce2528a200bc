-- Insert the checkpoints in `given`, unless an earlier attempt has already written them.
written AS (
    INSERT INTO durable_step_output (
        workflow_id, step, name, output, error, serialization, child, key, fingerprints, digest, attempts, started_at,
        completed_at
    )
    SELECT given.workflow_id, given.step, given.name, given.output, given.error, given.serialization, given.child,
        given.key, given.fingerprints, given.digest, given.attempts,
        clock_timestamp() - given.seconds * interval '1 second', clock_timestamp()
    FROM given
    ON CONFLICT (workflow_id, step) DO NOTHING
    RETURNING workflow_id, step
)
SELECT given.position::int - 1,
    (given.workflow_id, given.step) IN (SELECT written.workflow_id, written.step FROM written)
FROM given
