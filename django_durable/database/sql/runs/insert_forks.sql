-- Enqueue copies of runs under new ids, and copy their history before a given step, all from one snapshot.
-- Branches that began before that step are copied too. A copy is skipped if its id or its
-- deduplication id is taken.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_event_history_pkey,
--              durable_stream_entry_pkey
--   locks      the rows it inserts
--   returns    the id of each copy
--
-- Parameters:
--   ids, copies  the id of each original run, and the id for its copy
--   step         the first step that is not copied; a number above every step copies the whole history
--   app_version  the app version of the copies, or null to keep each original's
WITH given AS MATERIALIZED (
    -- The input of older_branch_numbers. That fragment defines `older`, the step numbers of the branches to copy.
    SELECT unnest(%(ids)s::text[]) AS id, %(step)s::int AS step
), {{older_branch_numbers}}, copied AS (
    -- Insert the new runs. The inner `given` is the input of insert_new_runs, and hides the outer one. A copy has no
    -- parent, and doesn't inherit the original's undos or follow-up runs.
    WITH given AS (
        SELECT
            pair.copy AS id, w.id AS forked_from, coalesce(%(app_version)s, w.app_version) AS app_version, w.name, w.queue,
            w.priority, w.partition_key, w.limit_key, w.max_attempts, w.timeout, w.input, w.serialization, w.attributes,
            kept.headers - 'undo' - 'follow_ups' AS headers, kept.deduplication_id, kept.start AS due, kept.deadline,
            kept.expires_at, NULL AS parent_id, NULL::int AS parent_step, NULL AS schedule_name
        FROM unnest(%(ids)s::text[], %(copies)s::text[]) WITH ORDINALITY AS pair (original, copy, position)
        JOIN durable_workflow_status AS w ON w.id = ANY(ARRAY[pair.original])
        {{kept_options}}
        ORDER BY pair.position
    )
    {{insert_new_runs}}
    ON CONFLICT DO NOTHING
    RETURNING forked_from AS original, id
), copied_steps AS (
    -- Copy the checkpoints. Of the records with negative numbers, copy only asyncio timers and the calls that a task
    -- has set aside. The records of a step's attempts stay behind.
    INSERT INTO durable_step_output
    SELECT copy.*
    FROM copied
    JOIN durable_step_output AS s ON s.workflow_id = ANY(ARRAY[copied.original])
    -- Keep every column as it is, except for the run's id.
    CROSS JOIN LATERAL jsonb_populate_record(s, jsonb_build_object('workflow_id', copied.id)) AS copy
    WHERE (s.step + 0 > 0 OR s.name IN ('durable.asyncio_timer', 'durable.earlier_calls')) AND ({{position_in_history}} < %(step)s OR EXISTS (
        SELECT FROM older WHERE older.id = copied.original AND s.step BETWEEN older.first AND older.last
    ))
), copied_event_values AS (
    -- Copy the values that those steps gave to events.
    INSERT INTO durable_event_history (workflow_id, key, step, value, serialization, set_at)
    SELECT copied.id, h.key, h.step, h.value, h.serialization, h.set_at
    FROM copied
    JOIN durable_event_history AS h ON h.workflow_id = ANY(ARRAY[copied.original])
    WHERE h.step < %(step)s OR EXISTS (
        SELECT FROM older WHERE older.id = copied.original AND h.step BETWEEN older.first AND older.last
    )
), copied_stream_entries AS (
    -- Copy what those steps wrote to streams, but not the run's log.
    INSERT INTO durable_stream_entry (workflow_id, key, position, step, value, serialization, closes, written_at)
    SELECT copied.id, t.key, t.position, t.step, t.value, t.serialization, t.closes, t.written_at
    FROM copied
    JOIN durable_stream_entry AS t ON t.workflow_id = ANY(ARRAY[copied.original]) AND t.key <> ' durable.log'
    WHERE t.step < %(step)s OR EXISTS (
        SELECT FROM older WHERE older.id = copied.original AND t.step BETWEEN older.first AND older.last
    )
), copied_events AS (
    -- Set each event to the newest of its copied values.
    INSERT INTO durable_event (workflow_id, key, value, serialization, updated_at)
    SELECT DISTINCT ON (copied.id, h.key) copied.id, h.key, h.value, h.serialization, h.set_at
    FROM copied
    JOIN durable_event_history AS h ON h.workflow_id = ANY(ARRAY[copied.original])
    WHERE h.step < %(step)s OR EXISTS (
        SELECT FROM older WHERE older.id = copied.original AND h.step BETWEEN older.first AND older.last
    )
    ORDER BY copied.id, h.key, h.set_at DESC, h.step DESC
)
SELECT copied.id FROM copied
