-- When the code of the run `w` began, given the seconds from `Ending.measure_start()`. Without them, this is its claim.
-- The run's calls may have been written more promptly, and it must not start after them.
greatest(w.started_at, CASE WHEN {{}} >= 0 THEN least(
    clock_timestamp() - make_interval(secs => {{}}),
    (SELECT min(s.started_at) FROM durable_step_output AS s WHERE s.workflow_id = w.id AND s.started_at >= w.started_at)
) END)
