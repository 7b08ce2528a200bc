-- Delete the checkpoints that a task's retry has departed from, and store their results in one record unless `output` is null.
--   indexes    durable_step_output_pkey, durable_workflow_status_pkey
--   locks      the rows it writes
--   returns    the run's id
WITH {{own_run}}, deleted AS (
    DELETE FROM durable_step_output AS s
    WHERE s.workflow_id = (SELECT owned.id FROM owned) AND s.step = ANY(%(steps)s::int[])
), kept AS (
    INSERT INTO durable_step_output (workflow_id, step, name, output, serialization, attempts, started_at, completed_at)
    SELECT owned.id, %(step)s, %(name)s, %(output)s::text, 'json', 1, clock_timestamp(), clock_timestamp()
    FROM owned
    WHERE %(output)s::text IS NOT NULL
    ON CONFLICT (workflow_id, step) DO UPDATE SET output = excluded.output
), {{add_new_headers}}
SELECT owned.id FROM owned
