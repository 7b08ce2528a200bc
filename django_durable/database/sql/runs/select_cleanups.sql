-- Find the successful calls with effects that a retry of these runs would delete. See runs/cleanups.py.
--   indexes    durable_step_output_pkey
--   locks      nothing
--   returns    the run, the name and the marks of each, in the order of their steps
WITH {{history_cuts}}
SELECT given.id, s.name, s.fingerprints
FROM given
CROSS JOIN LATERAL (SELECT * FROM durable_step_output AS s WHERE s.workflow_id = given.id OFFSET 0) AS s
WHERE s.step > 0 AND s.error IS NULL AND {{is_cut_off}}
    AND (NOT starts_with(s.name, 'durable.') OR s.name = ANY(%(effects)s::text[]))
ORDER BY given.id, s.step
