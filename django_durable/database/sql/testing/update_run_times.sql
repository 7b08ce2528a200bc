-- Move the timestamps of all runs back, to simulate passing time in tests.
-- The header `shifted` keeps the total number of seconds, which now() adds to the time inside that run.
--   indexes    none: it reads the whole table
--   locks      every row
--   returns    nothing
WITH passed AS MATERIALIZED (
    SELECT make_interval(secs => extract(epoch FROM %(by)s::interval)::float8) AS time
)
UPDATE durable_workflow_status AS w
SET delay_until = CASE WHEN w.delay_until = {{awaiting_turn}} THEN w.delay_until ELSE w.delay_until - passed.time END,
    wake_at = w.wake_at - passed.time,
    deadline = w.deadline - passed.time, expires_at = w.expires_at - passed.time,
    created_at = w.created_at - passed.time, started_at = w.started_at - passed.time,
    completed_at = w.completed_at - passed.time, cancelled_at = w.cancelled_at - passed.time,
    due_at = w.due_at - passed.time,
    headers = w.headers || jsonb_strip_nulls(jsonb_build_object(
        'bounces_until', (w.headers ->> 'bounces_until')::timestamptz - passed.time,
        'deadline', (w.headers ->> 'deadline')::timestamptz - passed.time,
        'shifted', coalesce((w.headers ->> 'shifted')::numeric, 0) + extract(epoch FROM passed.time)
    ))
FROM passed
