-- Do what insert_own_step does, and store a task's result if the checkpoint is new.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_celery_result_pkey
--   locks      those of insert_own_step, and the result
--   returns    the same as insert_own_step
WITH {{own_step}}, stored AS (
    INSERT INTO durable_celery_result (key, value, expires_at)
    SELECT %(key)s::text, %(value)s::bytea, statement_timestamp() + %(expires)s::float8 * interval '1 second'
    FROM recorded
    ON CONFLICT (key) DO UPDATE SET value = excluded.value, expires_at = excluded.expires_at
)
SELECT EXISTS (SELECT FROM recorded) FROM owned
