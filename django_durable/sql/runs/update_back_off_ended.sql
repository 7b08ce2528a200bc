-- End the back-off of runs that are waiting for their next attempt, or for the next attempt of one of their steps.
--   rides on   durable_workflow_status_pkey, durable_step_output_pkey
--   locks      the steps' retry records; the transaction has already locked the runs
--   returns    the ids of the changed runs
WITH steps AS (
    UPDATE durable_step_output AS s
    SET output = jsonb_set(s.output::jsonb, '{until}', to_jsonb(extract(epoch FROM statement_timestamp())))::text
    WHERE s.workflow_id = ANY(%(ids)s::text[]) AND {{awaits_next_attempt}}
)
UPDATE durable_workflow_status AS w
SET wake_at = CASE WHEN w.status = 'WAITING' THEN clock_timestamp() END,
    delay_until = CASE WHEN w.status = 'DELAYED' THEN clock_timestamp() END,
    updated_at = clock_timestamp()
WHERE w.id = ANY(%(ids)s::text[])
RETURNING w.id
