-- Read the retry records of the steps that these runs are retrying, oldest first, but extra attempts last.
--   indexes    durable_step_output_pkey
--   locks      nothing
--   returns    run id, record
SELECT s.workflow_id, s.output
FROM durable_step_output AS s
WHERE s.workflow_id = ANY(%(ids)s::text[]) AND {{is_open_retry}}
ORDER BY {{awaits_extra_attempt}}, s.completed_at
