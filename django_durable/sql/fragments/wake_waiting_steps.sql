-- Wake the suspended runs of the waiters in `moved` no later than these are due.
held AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(ARRAY(SELECT moved.workflow_id FROM moved)) AND w.status || '' = 'WAITING'
    FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE durable_workflow_status AS w
SET wake_at = least(w.wake_at, (SELECT min(moved.due_at) FROM moved WHERE moved.workflow_id = w.id)),
    updated_at = clock_timestamp()
WHERE w.id = ANY(ARRAY(SELECT held.id FROM held))
RETURNING w.id
