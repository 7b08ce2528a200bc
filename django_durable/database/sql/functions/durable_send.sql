-- Send a message in the caller's transaction, for a project's triggers and for programs in other languages.
--
-- Only a repeated idempotency key is ignored, and not a collision of primary keys. Naming the key in ON CONFLICT would
-- require the SELECT privilege, which senders may lack. So a second insert finds out what the conflict was. The first
-- spares all other messages a subtransaction.
CREATE OR REPLACE FUNCTION durable_send(
    workflow_id text, message json, topic text DEFAULT '', idempotency_key text DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql SET search_path FROM CURRENT SET enable_seqscan = off SET jit = off AS $$
#variable_conflict use_column
DECLARE
    sent boolean;
    violated text;
BEGIN
    PERFORM FROM durable_workflow_status AS w WHERE w.id = $1 FOR KEY SHARE;
    IF NOT FOUND THEN
        RAISE EXCEPTION USING ERRCODE = 'no_data_found', MESSAGE = 'no run has the id ' || coalesce($1, 'null');
    ELSIF $2 IS NULL THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = 'the message must be JSON';
    END IF;
    PERFORM durable_check_json('the message', $2::text);
    PERFORM durable_check_identifier(optional.kind, optional.value)
    FROM (VALUES ('topic', nullif($3, '')), ('idempotency key', $4)) AS optional (kind, value)
    WHERE optional.value IS NOT NULL;
    INSERT INTO durable_message (workflow_id, topic, payload, serialization, idempotency_key, sent_at)
    VALUES ($1, coalesce($3, ''), $2::text, 'json', $4, clock_timestamp())
    ON CONFLICT DO NOTHING;
    sent := FOUND;
    IF NOT sent THEN
        BEGIN
            INSERT INTO durable_message (workflow_id, topic, payload, serialization, idempotency_key, sent_at)
            VALUES ($1, coalesce($3, ''), $2::text, 'json', $4, clock_timestamp());
            sent := true;
        EXCEPTION WHEN unique_violation THEN
            GET STACKED DIAGNOSTICS violated = CONSTRAINT_NAME;
            IF violated <> 'durable_message_once' THEN
                RAISE;
            END IF;
        END;
    END IF;
    UPDATE durable_workflow_status AS w
    SET wake_at = clock_timestamp(), updated_at = clock_timestamp()
    WHERE sent AND w.id = $1 AND w.status || '' = 'WAITING' AND w.wait_topic IN ('message ' || coalesce($3, ''), 'any');
    IF FOUND THEN
        PERFORM pg_notify('durable_line', 'runs and timers');
    END IF;
    RETURN sent;
END
$$;
