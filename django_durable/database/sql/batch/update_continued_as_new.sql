-- Restart a run with new arguments, for continue_as_new(). This deletes its checkpoints, undos and received messages.
-- Events and streams are kept, as if written before the first step. Messages with an idempotency key are kept too, so
-- that none is delivered twice. The header `restarts` gives the steps new idempotency keys, and children new ids.
-- The header `restarted_at` tells retention which children belong to earlier rounds, and `earlier_usage` lets
-- agents add to what those rounds have used.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_message_step, durable_message_pkey,
--              durable_stream_round, durable_event_round, durable_event_history_pkey, durable_undo_of_run,
--              durable_turn_pkey
--   planner    no sorts
--   locks      the rows it writes
--   returns    the run's id
--
-- Parameters:
--   input, serialization      the new arguments, and their format
--   limit_key, partition_key  the keys for those arguments
--   headers                   headers to add to those of the run. A new `turn` moves it to the back of that line.
WITH {{own_run}}, deleted_steps AS (
    -- Delete the checkpoints. If the batch skips this run, `owned` is empty and the whole statement changes nothing.
    DELETE FROM durable_step_output AS s
    WHERE s.workflow_id = (SELECT owned.id FROM owned)
), deleted_undos AS (
    -- Delete the undos that those steps have registered.
    DELETE FROM durable_undo AS u WHERE u.workflow_id = (SELECT owned.id FROM owned)
), received AS MATERIALIZED (
    -- The messages that the run has received in this round, that is, since it started or last continued as new.
    SELECT m.id, m.idempotency_key
    FROM durable_message AS m
    WHERE m.workflow_id = (SELECT owned.id FROM owned) AND m.consumed_step > 0
), deleted_messages AS (
    -- Delete those that have no idempotency key.
    DELETE FROM durable_message AS m WHERE m.id = ANY(ARRAY(SELECT id FROM received WHERE idempotency_key IS NULL))
), kept_messages AS (
    -- Keep the others, so that their keys still reject duplicates. Step 0 is before the first step, so no retry or
    -- rewind makes them unread.
    UPDATE durable_message AS m
    SET consumed_step = 0
    WHERE m.id = ANY(ARRAY(SELECT id FROM received WHERE idempotency_key IS NOT NULL))
), kept_stream_entries AS (
    -- Move this round's stream entries to step 0, where no retry or rewind deletes them.
    UPDATE durable_stream_entry AS t
    SET step = 0
    WHERE t.ctid = ANY(ARRAY(
        SELECT e.ctid FROM durable_stream_entry AS e
        WHERE e.workflow_id = (SELECT owned.id FROM owned) AND e.step > 0
        ORDER BY e.step
    ))
), event_keys AS MATERIALIZED (
    -- The events that were set in this round. Values from earlier rounds have negative step numbers.
    SELECT h.workflow_id, h.key FROM durable_event_history AS h
    WHERE h.workflow_id = (SELECT owned.id FROM owned) AND h.step >= 0
    ORDER BY h.step
), event_values AS MATERIALIZED (
    -- All stored values of those events. `new_step` is negative and below every step that the event has used, because
    -- the step is part of the primary key.
    SELECT found.*
    FROM (SELECT DISTINCT * FROM event_keys) AS given
    CROSS JOIN LATERAL (
        SELECT h.ctid AS address, least(min(h.step) OVER (), 0) - 1 AS new_step,
            row_number() OVER (ORDER BY h.set_at DESC, h.step DESC) = 1 AS is_newest
        FROM durable_event_history AS h
        WHERE h.workflow_id = given.workflow_id AND h.key = given.key
    ) AS found
), kept_event_values AS (
    -- Move the newest value of each event to that step, so that a retry or rewind can restore it.
    UPDATE durable_event_history AS h
    SET step = event_values.new_step
    FROM event_values
    WHERE h.ctid = event_values.address AND event_values.is_newest
), deleted_event_values AS (
    -- Delete the older values.
    DELETE FROM durable_event_history AS h
    WHERE h.ctid = ANY(ARRAY(SELECT address FROM event_values WHERE NOT is_newest))
), left_turn AS (
    -- An ordered run with a new limit key lets the next run of its old key start...
    UPDATE durable_turn AS t
    SET state = 'left', change_seq = nextval('durable_line_seq')
    WHERE t.workflow_id = (SELECT owned.id FROM owned) AND t.key || '' <> %(headers)s::jsonb ->> 'turn'
), new_turn AS (
    -- ...and waits behind the runs of the new one.
    INSERT INTO durable_turn (workflow_id, key, state, position, change_seq)
    SELECT owned.id, %(headers)s::jsonb ->> 'turn', 'waiting', nextval('durable_line_seq'), nextval('durable_line_seq')
    FROM owned
    WHERE %(headers)s::jsonb ? 'turn'
    ON CONFLICT (workflow_id, key) DO UPDATE
        SET state = excluded.state, position = excluded.position, change_seq = excluded.change_seq
)
-- Store the new arguments, and reset the count of attempts.
UPDATE durable_workflow_status AS w
SET input = %(input)s, serialization = %(serialization)s, attempt = 0, updated_at = clock_timestamp(),
    limit_key = %(limit_key)s, partition_key = %(partition_key)s,
    headers = (w.headers || %(headers)s::jsonb)
        - 'undo' - 'retry_state' - 'finished_calls' - 'changed_argument' || jsonb_build_object(
        'restarts', coalesce((w.headers ->> 'restarts')::bigint, 0) + 1, 'restarted_at', clock_timestamp(),
        'earlier_usage', w.attributes -> 'usage'
    )
WHERE w.id = (SELECT owned.id FROM owned)
RETURNING w.id
