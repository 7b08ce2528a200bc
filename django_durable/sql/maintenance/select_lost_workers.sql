-- Find executors whose lease has expired, and executors that own runs but are no longer registered.
--   indexes    durable_owned, one seek per executor; durable_lease
--   locks      nothing
--   returns    their ids, and whether they are registered
WITH RECURSIVE owner AS (
    (SELECT w.executor_id FROM durable_workflow_status AS w
     WHERE w.executor_id IS NOT NULL ORDER BY w.executor_id LIMIT 1)
    UNION ALL
    SELECT (SELECT w.executor_id FROM durable_workflow_status AS w
            WHERE w.executor_id > owner.executor_id ORDER BY w.executor_id LIMIT 1)
    FROM owner WHERE owner.executor_id IS NOT NULL
)
SELECT owner.executor_id, false
FROM owner
WHERE owner.executor_id IS NOT NULL
    AND NOT EXISTS (SELECT FROM durable_executor AS e WHERE e.id = owner.executor_id)
UNION ALL
SELECT e.id, true
FROM durable_executor AS e
WHERE e.lease_expires_at <= statement_timestamp()
