-- Find the oldest message that a run has not received on any of the topics.
-- ANY and ORDER BY rule out the primary key, as in update_message_received.
--   indexes    durable_message_unread, durable_workflow_status_pkey
--   planner    no sorts
--   locks      nothing
--   returns    its topic and id; nothing if there is none, or if the run `ended` had ended before it was sent
SELECT oldest.topic, oldest.id
FROM (
    SELECT first.*
    FROM unnest(%(topics)s::text[]) AS given (topic)
    CROSS JOIN LATERAL (
        SELECT m.id, m.topic, m.sent_at
        FROM durable_message AS m
        WHERE m.workflow_id = ANY(ARRAY[%(id)s::text]) AND m.topic = given.topic AND m.consumed_step IS NULL
        ORDER BY m.workflow_id, m.id
        LIMIT 1
    ) AS first
    ORDER BY first.id
    LIMIT 1
) AS oldest
WHERE (
    SELECT w.completed_at < oldest.sent_at FROM durable_workflow_status AS w WHERE w.id = %(ended)s::text
) IS NOT TRUE
