-- Append a value to a run's stream, or close the stream, and record the call. Closing a closed stream changes nothing.
-- The batch has locked the run, so positions cannot collide.
--   indexes    durable_stream_entry_pkey, durable_step_output_pkey
--   planner    no sorts
--   locks      the rows it inserts
--   returns    one row; nothing if a value cannot be appended because the stream is closed
WITH {{new_call}}, last AS MATERIALIZED (
    SELECT s.position, s.closes
    FROM durable_stream_entry AS s
    WHERE s.workflow_id = %(id)s::text AND s.key = %(key)s::text
    ORDER BY s.position DESC
    LIMIT 1
), appended AS (
    INSERT INTO durable_stream_entry (workflow_id, key, position, step, value, serialization, closes, written_at)
    SELECT %(id)s::text, %(key)s::text, coalesce(last.position + 1, 0), %(step)s::int, %(value)s::text,
        new_call.serialization, %(closes)s::boolean, clock_timestamp()
    FROM new_call
    LEFT JOIN last ON true
    WHERE last.closes IS NOT TRUE
    RETURNING position
), done AS (
    SELECT * FROM new_call WHERE %(closes)s::boolean OR EXISTS (SELECT FROM appended)
), {{record_call}}
SELECT true FROM done UNION ALL SELECT true FROM known
