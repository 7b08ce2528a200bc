-- Sum up the first checkpoints of a run, to learn whether a cached copy of them is still right.
--   indexes    durable_step_output_pkey
--   locks      nothing
--   returns    the sum of their checksums; null if there are none
SELECT sum({{step_checksum}})
FROM durable_step_output AS s
WHERE s.workflow_id = %(id)s AND s.step <= %(mark)s
