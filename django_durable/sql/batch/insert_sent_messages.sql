-- Send a message to runs that the batch has locked, and record the call. A run gets each idempotency key only once.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey; durable_message_once, to find conflicts
--   planner    ignores sorts
--   locks      the rows it inserts
--   returns    the id and status of each receiver
WITH {{new_call}}, sent AS (
    INSERT INTO durable_message (workflow_id, topic, payload, serialization, idempotency_key, sent_at)
    SELECT receiver.id, %(topic)s::text, %(payload)s::text, %(serialization)s::text, %(idempotency_key)s::text,
        clock_timestamp()
    FROM new_call, unnest(%(receivers)s::text[]) AS receiver (id)
    ON CONFLICT (workflow_id, idempotency_key) WHERE idempotency_key IS NOT NULL DO NOTHING
), done AS (TABLE new_call), {{record_call}}
SELECT w.id, w.status FROM durable_workflow_status AS w WHERE w.id = ANY(%(receivers)s::text[])
