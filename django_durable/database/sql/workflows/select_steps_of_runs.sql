-- Read the first checkpoints of several runs. Large results and errors are left out.
--   indexes    durable_step_output_pkey, one seek per run
--   planner    long-lived
--   locks      nothing
--   returns    the run's id, whether something is left out, and the fields of StoredCheckpoint; in step order per run
SELECT run.id, s.is_large, s.step, s.name, CASE WHEN NOT s.is_large THEN s.output END,
    CASE WHEN NOT s.is_large THEN s.error END, {{step_facts}}
FROM unnest(%(ids)s::text[]) AS run (id)
CROSS JOIN LATERAL (
    SELECT s.*, greatest(octet_length(s.output), octet_length(s.error), 0) > %(large)s AS is_large
    FROM durable_step_output AS s
    WHERE s.workflow_id = run.id
    ORDER BY s.step
    LIMIT %(most)s
) AS s
