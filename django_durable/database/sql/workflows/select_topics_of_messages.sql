-- List the topics of the messages that a run has not received yet. With min(), it could read all those messages.
--   indexes    durable_message_unread, one seek per topic
--   planner    no sorts
--   locks      nothing
--   returns    each topic once
WITH RECURSIVE topics (topic) AS (
    (
        SELECT m.topic FROM durable_message AS m WHERE m.workflow_id = %(id)s::text AND m.consumed_step IS NULL
        ORDER BY m.topic LIMIT 1
    )
    UNION ALL
    SELECT (
        SELECT m.topic
        FROM durable_message AS m
        WHERE m.workflow_id = %(id)s::text AND m.consumed_step IS NULL AND m.topic > topics.topic
        ORDER BY m.topic LIMIT 1
    )
    FROM topics
    WHERE topics.topic IS NOT NULL
)
SELECT topics.topic FROM topics WHERE topics.topic IS NOT NULL
