-- Insert a message for each of the runs, unless it has one with the same idempotency key.
--   indexes    durable_message_once, to find conflicts
--   locks      the rows it inserts
--   returns    the ids of the runs that got the message
INSERT INTO durable_message (workflow_id, topic, payload, serialization, idempotency_key, sent_at)
SELECT receiver.id, %(topic)s, %(payload)s, %(serialization)s, receiver.key, clock_timestamp()
FROM unnest(%(receivers)s::text[], %(keys)s::text[]) AS receiver (id, key)
ON CONFLICT (workflow_id, idempotency_key) WHERE idempotency_key IS NOT NULL DO NOTHING
RETURNING workflow_id
