-- Lock those of the runs from select_dependent_runs that can be pruned now, before deleting them.
--   indexes    durable_workflow_status_pkey, durable_message_step, durable_message_unread, durable_event_pkey,
--              durable_step_output_pkey
--   locks      FOR UPDATE SKIP LOCKED
--   returns    id, status
SELECT w.id, w.status
FROM durable_workflow_status AS w
WHERE w.id = ANY(%(ids)s::text[]) AND {{matching_rule}} IS NOT NULL AND {{is_not_needed}}
FOR UPDATE OF w SKIP LOCKED
