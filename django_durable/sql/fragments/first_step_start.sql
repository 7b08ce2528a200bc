-- When the first step began of the run whose id is the argument.
(SELECT s.started_at FROM durable_step_output AS s WHERE s.workflow_id = {{}} AND s.step = 1)
