-- Change the start time of runs that have not started.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   rides on   durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    the ids of the changed runs
UPDATE durable_workflow_status AS w
SET status = 'DELAYED',
    delay_until = coalesce(
        %(run_at)s::timestamptz,
        clock_timestamp() + make_interval(secs => extract(epoch FROM %(delay)s::interval)::float8)
    ), {{dequeued_columns}}
WHERE w.id = ANY(%(ids)s::text[])
RETURNING w.id
