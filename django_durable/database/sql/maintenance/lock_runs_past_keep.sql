-- Lock successful runs whose option `keep` is `age`, and that are older than that, before deleting them.
--   indexes    durable_kept, durable_workflow_status_pkey, durable_message_step, durable_event_pkey,
--              durable_message_unread, durable_step_output_pkey
--   planner    no sorts
--   locks      FOR UPDATE SKIP LOCKED, the oldest first
--   returns    id, completed_at
SELECT w.id, w.completed_at
FROM durable_workflow_status AS w
WHERE w.status = 'SUCCESS' AND w.headers ? 'keep'
    AND w.headers -> 'keep' = to_jsonb(extract(epoch FROM %(age)s::interval)::bigint)
    AND {{can_be_pruned}}
ORDER BY w.completed_at
LIMIT %(batch)s
FOR UPDATE OF w SKIP LOCKED
