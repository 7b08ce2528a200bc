-- Save a step's retry state under its negated step number, so that retries continue after a long delay.
-- The record's `started_at` is the time of the first failure, even if it was written before the first attempt.
--   indexes    durable_step_output_pkey
--   locks      the rows it writes
--   returns    the run's id
WITH {{own_run}}, kept AS (
    INSERT INTO durable_step_output AS s (
        workflow_id, step, name, output, serialization, key, fingerprints, digest, attempts, started_at, completed_at
    )
    SELECT owned.id, %(step)s, %(name)s, %(output)s, 'json', %(key)s, %(marks)s::text, %(digest)s::text,
        %(attempts)s, clock_timestamp(), clock_timestamp()
    FROM owned
    ON CONFLICT (workflow_id, step) DO UPDATE
        SET output = excluded.output, attempts = excluded.attempts, completed_at = excluded.completed_at,
            key = excluded.key, fingerprints = excluded.fingerprints, digest = excluded.digest,
            started_at = CASE WHEN {{is_first_attempt}} THEN excluded.started_at ELSE s.started_at END
)
SELECT owned.id FROM owned
