-- End the back-off of runs that are waiting for their next attempt, or for the next attempt of one of their steps.
--   rides on   durable_workflow_status_pkey, durable_step_output_pkey
--   locks      FOR NO KEY UPDATE in id order, then the steps' retry state
--   returns    the ids of the changed runs
WITH {{chosen_runs}}, steps AS (
    UPDATE durable_step_output AS s
    SET output = jsonb_set(s.output::jsonb, '{until}', to_jsonb(extract(epoch FROM statement_timestamp())))::text
    FROM chosen
    JOIN durable_workflow_status AS w USING (id)
    WHERE w.status || '' = 'WAITING' AND s.workflow_id = chosen.id AND s.step < 0
        AND (s.output::jsonb ->> 'until')::numeric > extract(epoch FROM statement_timestamp())
        AND NOT EXISTS (SELECT FROM durable_step_output AS o WHERE o.workflow_id = s.workflow_id AND o.step = -s.step)
    RETURNING s.workflow_id
)
UPDATE durable_workflow_status AS w
SET wake_at = CASE WHEN w.status = 'WAITING' THEN clock_timestamp() END,
    delay_until = CASE WHEN w.status = 'DELAYED' THEN clock_timestamp() END,
    updated_at = clock_timestamp()
FROM chosen
WHERE w.id = chosen.id AND (
    w.status || '' = 'WAITING' AND w.id IN (SELECT steps.workflow_id FROM steps)
    OR w.status || '' = 'DELAYED' AND w.attempt > 0
)
RETURNING w.id
