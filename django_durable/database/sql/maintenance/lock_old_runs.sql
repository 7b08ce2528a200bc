-- Lock runs of one status that are past their retention time, before deleting them.
-- Successful runs that have their own period are left to lock_runs_past_keep.
--   indexes    durable_settled or durable_failed, durable_workflow_status_pkey, durable_message_step,
--              durable_message_unread, durable_event_pkey, durable_step_output_pkey
--   planner    no sorts, never prepared
--   locks      FOR UPDATE SKIP LOCKED, the oldest first
--   returns    id, completed_at
SELECT w.id, w.completed_at
FROM durable_workflow_status AS w
WHERE w.completed_at IS NOT NULL AND w.status = %(status)s AND (w.status <> 'SUCCESS' OR NOT w.headers ? 'keep')
    AND {{can_be_pruned}}
ORDER BY w.completed_at
LIMIT %(batch)s
FOR UPDATE OF w SKIP LOCKED
