-- Add keys to the `fingerprints` of a task's checkpoint, to note that the task is beginning a step or a wait.
--   indexes    durable_step_output_pkey
--   locks      the checkpoint
--   returns    nothing
WITH {{own_run}}
UPDATE durable_step_output AS s
SET fingerprints = (coalesce(s.fingerprints, '{}')::jsonb || %(marks)s::jsonb)::text
WHERE s.workflow_id = (SELECT owned.id FROM owned) AND s.step = %(step)s
