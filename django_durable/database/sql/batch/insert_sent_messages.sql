-- Send a message to runs that the batch has locked, and record the call. A run gets each idempotency key only once.
-- The call's result is `output`, or `late_output` if a receiver has ended.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey; durable_message_once, to find conflicts
--   planner    ignores sorts
--   locks      the rows it inserts
--   returns    the id and status of each receiver, with the recorded result and its serialization
WITH {{new_call}}, sent AS (
    INSERT INTO durable_message (workflow_id, topic, payload, serialization, idempotency_key, sent_at)
    SELECT receiver.id, %(topic)s::text, %(payload)s::text, %(serialization)s::text, %(idempotency_key)s::text,
        clock_timestamp()
    FROM new_call, unnest(%(receivers)s::text[]) AS receiver (id)
    ON CONFLICT (workflow_id, idempotency_key) WHERE idempotency_key IS NOT NULL DO NOTHING
), receivers AS MATERIALIZED (
    SELECT w.id, w.status FROM durable_workflow_status AS w WHERE w.id = ANY(%(receivers)s::text[])
), done AS (
    SELECT CASE
        WHEN EXISTS (SELECT FROM receivers WHERE status NOT IN ('DELAYED', 'ENQUEUED', 'PENDING', 'WAITING'))
            THEN %(late_output)s::text
        ELSE new_call.output
    END AS output, new_call.serialization
    FROM new_call
), {{record_call}}
SELECT receivers.*, result.* FROM receivers, (TABLE done UNION ALL TABLE known) AS result
