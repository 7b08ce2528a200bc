-- Save a step's retry state under its negated step number, so that retries continue after a long delay.
--   indexes    durable_step_output_pkey
--   locks      the rows it writes
--   returns    the run's id
WITH {{own_run}}, kept AS (
    INSERT INTO durable_step_output AS s (
        workflow_id, step, name, output, serialization, key, attempts, started_at, completed_at
    )
    SELECT owned.id, %(step)s, %(name)s, %(output)s, 'json', %(key)s, %(attempts)s, clock_timestamp(),
        clock_timestamp()
    FROM owned
    ON CONFLICT (workflow_id, step) DO UPDATE
        SET output = excluded.output, attempts = excluded.attempts, completed_at = excluded.completed_at
)
SELECT owned.id FROM owned
