-- Overwrite the checkpoint of a task's enqueue, because this attempt of the task has enqueued other jobs there.
--   indexes    durable_step_output_pkey
--   locks      the checkpoint
--   returns    one row; nothing if an earlier attempt, whose response was lost, has already overwritten it
WITH {{own_run}}
UPDATE durable_step_output AS s
SET output = %(output)s, error = %(error)s, serialization = %(serialization)s, child = %(child)s,
    fingerprints = %(fingerprints)s::text
WHERE s.workflow_id = (SELECT owned.id FROM owned) AND s.step = %(step)s
    AND s.fingerprints IS DISTINCT FROM %(fingerprints)s::text
RETURNING true
