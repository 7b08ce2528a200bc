-- Select the oldest message that the run `c.id` has not received on the topic `c.key`. It needs `no sorts`.
-- ANY and ORDER BY rule out the primary key, and durable_message_step, which has the other topics' messages too.
FROM durable_message AS m
WHERE m.workflow_id = ANY(ARRAY[c.id]) AND m.topic = c.key AND m.consumed_step IS NULL
ORDER BY m.workflow_id, m.id
LIMIT 1
