-- Lock a run if the claim token matches, and insert a checkpoint unless it exists. The advisory lock is that of
-- lock_writers.
owned AS MATERIALIZED (
    SELECT w.id, pg_advisory_xact_lock_shared({{executor_mark}}, hashtext(w.executor_id::text)) IS NULL, {{commit_to_disk}}
    FROM durable_workflow_status AS w
    WHERE w.id = %(id)s::text AND w.claim_token = %(token)s
    FOR NO KEY UPDATE
), recorded AS (
    INSERT INTO durable_step_output (
        workflow_id, step, name, output, error, serialization, attempts, started_at, completed_at
    )
    SELECT owned.id, %(step)s::int, %(name)s::text, %(output)s::text, %(error)s::text, %(serialization)s::text, 1,
        clock_timestamp() - %(seconds)s::float8 * interval '1 second', clock_timestamp()
    FROM owned
    ON CONFLICT (workflow_id, step) DO NOTHING
    RETURNING step
)
