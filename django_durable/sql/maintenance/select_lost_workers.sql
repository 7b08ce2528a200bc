-- Find executors whose lease has expired, and executors that own runs but are no longer registered.
-- It looks for the latter only between the registered ids, and so skips the dead entries of every running worker.
--   indexes    durable_owned, one seek per executor; durable_executor_pkey, durable_lease
--   planner    no sorts
--   locks      nothing
--   returns    their ids, and whether they are registered
WITH RECURSIVE owner (executor_id, is_orphan) AS (
    SELECT '00000000-0000-0000-0000-000000000000'::uuid, false
    UNION ALL
    SELECT coalesce(orphan.executor_id, registered.id), orphan.executor_id IS NOT NULL
    FROM owner
    LEFT JOIN LATERAL (
        SELECT e.id FROM durable_executor AS e WHERE e.id > owner.executor_id ORDER BY e.id LIMIT 1
    ) AS registered ON true
    LEFT JOIN LATERAL (
        SELECT w.executor_id
        FROM durable_workflow_status AS w
        WHERE w.executor_id > owner.executor_id
            AND w.executor_id < coalesce(registered.id, 'ffffffff-ffff-ffff-ffff-ffffffffffff')
        ORDER BY w.executor_id
        LIMIT 1
    ) AS orphan ON true
    WHERE owner.executor_id IS NOT NULL
)
SELECT owner.executor_id, false FROM owner WHERE owner.is_orphan
UNION ALL
SELECT e.id, true
FROM durable_executor AS e
WHERE e.lease_expires_at <= statement_timestamp()
