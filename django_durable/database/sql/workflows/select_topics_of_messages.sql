-- List the topics of the messages that a run has not received yet.
--   indexes    durable_message_unread, one seek per topic
--   locks      nothing
--   returns    each topic once
WITH RECURSIVE topics (topic) AS (
    SELECT min(m.topic) FROM durable_message AS m WHERE m.workflow_id = %(id)s::text AND m.consumed_step IS NULL
    UNION ALL
    SELECT (
        SELECT min(m.topic)
        FROM durable_message AS m
        WHERE m.workflow_id = %(id)s::text AND m.consumed_step IS NULL AND m.topic > topics.topic
    )
    FROM topics
    WHERE topics.topic IS NOT NULL
)
SELECT topics.topic FROM topics WHERE topics.topic IS NOT NULL
