-- Delete runs and all rows that refer to them. Add every new table that refers to runs here.
-- Lock the runs in an earlier statement: a statement does not see rows that were committed while it waited for a lock.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_message_step, durable_event_pkey,
--              durable_event_history_pkey, durable_stream_entry_pkey, durable_undo_of_run
--   locks      FOR UPDATE on what it deletes
--   returns    nothing
WITH steps AS (
    DELETE FROM durable_step_output AS t WHERE t.workflow_id = ANY(%(ids)s::text[])
), undos AS (
    DELETE FROM durable_undo AS t WHERE t.workflow_id = ANY(%(ids)s::text[])
), events AS (
    DELETE FROM durable_event AS t WHERE t.workflow_id = ANY(%(ids)s::text[])
), history AS (
    DELETE FROM durable_event_history AS t WHERE t.workflow_id = ANY(%(ids)s::text[])
), messages AS (
    DELETE FROM durable_message AS t WHERE t.workflow_id = ANY(%(ids)s::text[])
), streams AS (
    DELETE FROM durable_stream_entry AS t WHERE t.workflow_id = ANY(%(ids)s::text[])
)
DELETE FROM durable_workflow_status AS w WHERE w.id = ANY(%(ids)s::text[])
