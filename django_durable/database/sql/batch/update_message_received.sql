-- Receive the oldest message of a topic, and record it as the call's result.
-- If the statement is repeated after a lost response, it returns the same message.
-- ANY and ORDER BY rule out the primary key, in whose order all the messages that were received come first.
--   indexes    durable_message_unread, durable_message_pkey, durable_step_output_pkey
--   planner    no sorts
--   locks      the message
--   returns    its payload and serialization; nothing if there is none
WITH {{new_call}}, done AS (
    UPDATE durable_message AS m
    SET consumed_step = %(step)s::int
    WHERE m.id = (
        SELECT oldest.id
        FROM durable_message AS oldest
        WHERE oldest.workflow_id = ANY(ARRAY[%(id)s::text]) AND oldest.topic = %(topic)s::text
            AND oldest.consumed_step IS NULL AND EXISTS (SELECT FROM new_call)
        ORDER BY oldest.workflow_id, oldest.id
        LIMIT 1
    )
    RETURNING m.payload AS output, m.serialization
), {{record_call}}
SELECT * FROM done UNION ALL SELECT * FROM known
