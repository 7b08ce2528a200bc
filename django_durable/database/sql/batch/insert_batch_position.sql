-- Save the position of in_batches(), and delete the record of failed attempts for the batch that has just finished.
-- `started_at` is moved forward so that `completed_at - started_at` is the total working time, without pauses.
-- At the first batch after a suspension, it stays earlier than the new claim. Otherwise, the admin would assume that
-- the run had been in the queue until that claim.
-- The last batch also deletes the run's selection, if it has one.
--   indexes    durable_step_output_pkey, durable_stream_entry_pkey, durable_queue_pkey, durable_workflow_status_pkey
--   locks      the rows it writes
--   returns    one row, which says whether the run's queue is paused
WITH {{own_run}}, saved AS (
    INSERT INTO durable_step_output AS s (
        workflow_id, step, name, output, serialization, key, attempts, started_at, completed_at
    )
    SELECT owned.id, %(step)s::int, %(name)s::text, %(output)s::text, 'json', %(key)s::text, 1,
        clock_timestamp() - make_interval(secs => %(seconds)s::float8), clock_timestamp()
    FROM owned
    ON CONFLICT (workflow_id, step) DO UPDATE
        SET output = excluded.output, completed_at = excluded.completed_at,
            started_at = least(
                excluded.started_at - make_interval(secs => extract(epoch FROM s.completed_at - s.started_at)),
                (
                    SELECT CASE WHEN w.started_at > s.completed_at THEN w.started_at - interval '1 microsecond' END
                    FROM durable_workflow_status AS w
                    WHERE w.id = %(id)s::text
                )
            )
), attempts AS (
    DELETE FROM durable_step_output AS s
    WHERE s.workflow_id = (SELECT owned.id FROM owned) AND s.step = %(attempts_step)s::int
), selection AS (
    DELETE FROM durable_stream_entry AS t
    WHERE t.workflow_id = (SELECT owned.id FROM owned) AND t.key = %(used_selection)s::text
)
SELECT (SELECT q.paused_at FROM durable_queue AS q WHERE q.name = %(queue)s::text) IS NOT NULL FROM owned
