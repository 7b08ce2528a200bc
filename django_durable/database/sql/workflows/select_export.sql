-- Read a run and all its records. One statement has one snapshot, even inside a caller's transaction.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_message_step, durable_event_pkey,
--              durable_event_history_pkey, durable_stream_entry_pkey, durable_undo_of_run
--   locks      nothing
--   returns    for each row, its part of the exported document and its columns as JSON
--
-- Parameters:
--   local_streams  the keys of the streams to leave out
SELECT part, columns::text
FROM (
    SELECT 'run', to_json(w), NULL, NULL::bigint
    FROM (SELECT *, extract(epoch FROM timeout) AS timeout_seconds FROM durable_workflow_status WHERE id = %(id)s) AS w
    UNION ALL
    SELECT 'steps', to_json(t), NULL, t.step FROM durable_step_output AS t WHERE t.workflow_id = %(id)s
    UNION ALL
    SELECT 'events', to_json(t), t.key, NULL FROM durable_event AS t WHERE t.workflow_id = %(id)s
    UNION ALL
    SELECT 'event_history', to_json(t), t.key, t.step FROM durable_event_history AS t WHERE t.workflow_id = %(id)s
    UNION ALL
    SELECT 'messages', to_json(t), NULL, t.id FROM durable_message AS t WHERE t.workflow_id = %(id)s
    UNION ALL
    SELECT 'streams', to_json(t), t.key, t.position FROM durable_stream_entry AS t
    WHERE t.workflow_id = %(id)s AND t.key <> ALL(%(local_streams)s::text[])
    UNION ALL
    SELECT 'undos', to_json(t), NULL, t.id FROM durable_undo AS t WHERE t.workflow_id = %(id)s
) AS found (part, columns, key, position)
ORDER BY key, position
