-- Find out which of these steps of a run have checkpoints.
-- For the `cancelled` ones, a checkpoint counts only once the cancellation has replaced it.
--   indexes    durable_step_output_pkey
--   locks      nothing
--   returns    their numbers, in the order in which they were recorded
SELECT s.step
FROM durable_step_output AS s
WHERE s.workflow_id = %(id)s AND s.step = ANY(%(steps)s::int[])
    AND (s.name = 'durable.given_up' OR s.step <> ALL(%(cancelled)s::int[]))
ORDER BY s.completed_at, s.step
