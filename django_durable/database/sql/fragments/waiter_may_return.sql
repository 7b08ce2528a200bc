-- True unless the run of the waiter `t` has ended or was deleted.
(t.workflow_id IS NULL OR coalesce(
    (SELECT w.completed_at IS NULL FROM durable_workflow_status AS w WHERE w.id = t.workflow_id), false
))
