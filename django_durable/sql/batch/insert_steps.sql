-- Insert the checkpoints of a batch.
--   rides on   durable_step_output_pkey, to find conflicts
--   locks      the rows it inserts
--   returns    the array index (from 0) of each checkpoint that an earlier attempt had already written
WITH given AS MATERIALIZED (
    SELECT s.*
    FROM unnest(
        %(ids)s::text[], %(steps)s::int[], %(names)s::text[], %(outputs)s::text[],
        %(errors)s::text[], %(serializations)s::text[], %(children)s::text[], %(attempts)s::int[],
        %(seconds)s::float8[], %(keys)s::text[], %(fingerprints)s::text[]
    ) WITH ORDINALITY AS s (
        workflow_id, step, name, output, error, serialization, child, attempts, seconds, key, fingerprints, position
    )
    WHERE s.workflow_id <> ALL({{skipped}})
), written AS (
    INSERT INTO durable_step_output (
        workflow_id, step, name, output, error, serialization, child, key, fingerprints, attempts, started_at,
        completed_at
    )
    SELECT given.workflow_id, given.step, given.name, given.output, given.error, given.serialization, given.child,
        given.key, given.fingerprints, given.attempts, clock_timestamp() - given.seconds * interval '1 second',
        clock_timestamp()
    FROM given
    ON CONFLICT (workflow_id, step) DO NOTHING
    RETURNING workflow_id, step
)
SELECT given.position::int - 1
FROM given
WHERE (given.workflow_id, given.step) NOT IN (SELECT written.workflow_id, written.step FROM written)
