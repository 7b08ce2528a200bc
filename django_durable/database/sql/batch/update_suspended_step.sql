-- Note in the checkpoint of a task's last enqueue that the task is about to wait.
--   indexes    durable_step_output_pkey
--   locks      the checkpoint
--   returns    nothing
WITH {{own_run}}
UPDATE durable_step_output AS s
SET fingerprints = (coalesce(s.fingerprints, '{}')::jsonb || jsonb_build_object('suspended_seq', %(seq)s::bigint))::text
WHERE s.workflow_id = (SELECT owned.id FROM owned) AND s.step = %(step)s
