-- Move the end of an atomic step past its on_commit() callbacks, during which other branches may have got results.
-- The new `fingerprints` lack the mark that says that the callbacks are yet to end.
--   indexes    durable_step_output_pkey
--   locks      the checkpoint
--   returns    one row
WITH {{own_run}}
UPDATE durable_step_output AS s
SET completed_at = clock_timestamp(), fingerprints = %(marks)s::text
WHERE s.workflow_id = (SELECT owned.id FROM owned) AND s.step = %(step)s
RETURNING true
