-- List the topics of the messages that a run has not received yet.
--   rides on   durable_mailbox
--   locks      nothing
--   returns    each topic once
SELECT DISTINCT m.topic
FROM durable_message AS m
WHERE m.workflow_id = %(id)s AND m.consumed_step IS NULL
