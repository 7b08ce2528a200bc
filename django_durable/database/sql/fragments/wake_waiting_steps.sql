-- Make the suspended run of each waiting step in `moved` wake no later than that step's `due_at`.
locked AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(ARRAY(SELECT moved.workflow_id FROM moved)) AND w.status || '' = 'WAITING'
    FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE durable_workflow_status AS w
SET wake_at = least(w.wake_at, (SELECT min(moved.due_at) FROM moved WHERE moved.workflow_id = w.id)),
    updated_at = clock_timestamp()
WHERE w.id = ANY(ARRAY(SELECT locked.id FROM locked))
RETURNING w.id
