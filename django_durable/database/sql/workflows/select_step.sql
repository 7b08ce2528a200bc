-- Read one checkpoint of a run.
--   indexes    durable_step_output_pkey
--   locks      nothing
--   returns    the fields of StoredCheckpoint
SELECT s.step, s.name, s.output, s.error, {{step_facts}}
FROM durable_step_output AS s
WHERE s.workflow_id = %(id)s AND s.step = %(step)s
