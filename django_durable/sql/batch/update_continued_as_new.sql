-- Restart a run with new arguments, for continue_as_new(). This deletes its checkpoints, undos and received messages.
-- Events and streams are kept, as if written before the first step. Messages with an idempotency key are kept too, so
-- that none is delivered twice. The header `restarts` gives the steps new idempotency keys, and children new ids.
-- The header `restarted_at` tells retention which children belong to earlier rounds, and `earlier_usage` lets
-- agents add to what those rounds have used.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_mailbox, durable_message_once,
--              durable_stream_entry_pkey, durable_event_history_pkey, durable_undo_of_run
--   locks      the rows it writes
--   returns    the run's id
WITH {{own_run}}, steps AS (
    DELETE FROM durable_step_output AS s
    USING owned
    WHERE s.workflow_id = owned.id
), undos AS (
    DELETE FROM durable_undo AS u WHERE u.workflow_id = (SELECT owned.id FROM owned)
), received AS (
    DELETE FROM durable_message AS m
    USING owned
    WHERE m.workflow_id = owned.id AND m.consumed_step IS NOT NULL AND m.idempotency_key IS NULL
), known AS (
    UPDATE durable_message AS m
    SET consumed_step = 0
    FROM owned
    WHERE m.workflow_id = owned.id AND m.consumed_step > 0 AND m.idempotency_key IS NOT NULL
), streams AS (
    UPDATE durable_stream_entry AS t
    SET step = 0
    FROM owned
    WHERE t.workflow_id = owned.id AND t.step > 0
), newest AS MATERIALIZED (
    SELECT DISTINCT ON (h.key) h.key, h.step, least(min(h.step) OVER (PARTITION BY h.key), 0) - 1 AS before
    FROM durable_event_history AS h
    WHERE h.workflow_id = (SELECT owned.id FROM owned)
    ORDER BY h.key, h.set_at DESC, h.step DESC
), events AS (
    UPDATE durable_event_history AS h
    SET step = newest.before
    FROM owned, newest
    WHERE h.workflow_id = owned.id AND h.key = newest.key AND h.step = newest.step
), overwritten AS (
    DELETE FROM durable_event_history AS h
    USING owned, newest
    WHERE h.workflow_id = owned.id AND h.key = newest.key AND h.step <> newest.step
)
UPDATE durable_workflow_status AS w
SET input = %(input)s, serialization = %(serialization)s, attempt = 0, updated_at = clock_timestamp(),
    headers = ({{added_headers}}) - 'undo' || jsonb_build_object(
        'restarts', coalesce((w.headers ->> 'restarts')::bigint, 0) + 1, 'restarted_at', clock_timestamp(),
        'earlier_usage', w.attributes -> 'usage'
    )
FROM owned
WHERE w.id = owned.id
RETURNING w.id
