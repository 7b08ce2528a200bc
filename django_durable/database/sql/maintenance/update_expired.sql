-- Cancel runs that did not start before expires_at.
--   indexes    durable_expiry, durable_waiters, durable_wait_topics, durable_workflow_status_pkey
--   planner    no sorts
--   locks      FOR NO KEY UPDATE SKIP LOCKED, the oldest first, and the runs that wait for them
--   returns    the ids and names of the cancelled runs
WITH late AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.expires_at IS NOT NULL AND w.status IN ('DELAYED', 'ENQUEUED')
        AND {{is_due w.expires_at}} AND w.id <> ALL(%(refused)s::text[])
        AND {{can_wake_waiters}}
    ORDER BY w.expires_at
    LIMIT %(batch)s
    FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE durable_workflow_status AS w
SET {{cancelled_columns}}, {{dequeued_columns}}
WHERE w.id = ANY(ARRAY(SELECT late.id FROM late)) AND w.status || '' IN ('DELAYED', 'ENQUEUED')
RETURNING w.id, w.name
