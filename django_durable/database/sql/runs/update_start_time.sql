-- Change when runs start, or when the steps that they are waiting to retry make their next attempt.
-- A waiting run never wakes later than it would have, because another of its branches may be due then.
-- Nor is it made due in the past, because its wait in the backlog counts from `wake_at`.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey
--   locks      the steps' retry records; the transaction has already locked the runs
--   returns    the ids of the changed runs
WITH due AS MATERIALIZED (
    SELECT coalesce(
        %(run_at)s::timestamptz,
        clock_timestamp() + make_interval(secs => extract(epoch FROM %(delay)s::interval)::float8)
    ) AS at
), steps AS (
    UPDATE durable_step_output AS s
    SET output = jsonb_set(s.output::jsonb, '{until}', to_jsonb(extract(epoch FROM due.at)))::text
    FROM due
    WHERE s.workflow_id = ANY(%(ids)s::text[]) AND {{awaits_next_attempt}}
)
UPDATE durable_workflow_status AS w
SET status = CASE WHEN w.status = 'WAITING' THEN w.status ELSE 'DELAYED' END,
    wake_at = CASE WHEN w.status = 'WAITING' THEN least(w.wake_at, greatest(due.at, statement_timestamp())) END,
    delay_until = CASE WHEN w.status <> 'WAITING' THEN due.at END, {{dequeued_columns}}
FROM due
WHERE w.id = ANY(%(ids)s::text[])
RETURNING w.id
