-- Set the current value of an event, keep it in the history under the step that set it, and record the call.
--   indexes    durable_event_pkey, durable_event_history_pkey, durable_step_output_pkey
--   locks      the rows it writes; for the event "progress", a shared advisory lock (see insert_early_progress)
--   returns    one row
WITH {{new_call}}, kept AS (
    INSERT INTO durable_event_history AS h (workflow_id, key, step, value, serialization, set_at)
    SELECT %(id)s::text, %(key)s::text, %(step)s::int, %(value)s::text, new_call.serialization, clock_timestamp()
    FROM new_call
    ON CONFLICT (workflow_id, key, step) DO UPDATE
        SET value = excluded.value, serialization = excluded.serialization, set_at = excluded.set_at
), published AS (
    INSERT INTO durable_event AS e (workflow_id, key, value, serialization, updated_at)
    SELECT %(id)s::text, %(key)s::text, %(value)s::text, new_call.serialization, clock_timestamp()
    FROM new_call
    WHERE CASE
        WHEN %(key)s::text = 'progress' THEN pg_advisory_xact_lock_shared({{advisory_lock_of_progress}}) IS NOT NULL
        ELSE true
    END
    ON CONFLICT (workflow_id, key) DO UPDATE
        SET value = excluded.value, serialization = excluded.serialization, updated_at = excluded.updated_at
), done AS (TABLE new_call), {{record_call}}
SELECT true
