-- Read the checkpoints of a run. Large results are left out, and loaded when the body needs them.
--   indexes    durable_step_output_pkey
--   locks      nothing
--   returns    the fields of StoredCheckpoint, whether its result is left out
SELECT s.step, s.name, CASE WHEN size.is_large THEN NULL ELSE s.output END, s.error, {{step_facts}}, size.is_large
FROM durable_step_output AS s
CROSS JOIN LATERAL (SELECT coalesce(octet_length(s.output), 0) > %(large)s AS is_large) AS size
WHERE s.workflow_id = %(id)s
ORDER BY s.step
