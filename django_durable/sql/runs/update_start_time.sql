-- Change the start time of runs that have not started.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   rides on   durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE in id order
--   returns    the ids of the changed runs
WITH {{chosen_runs}}
UPDATE durable_workflow_status AS w
SET status = 'DELAYED',
    delay_until = coalesce(
        %(run_at)s::timestamptz,
        clock_timestamp() + make_interval(secs => extract(epoch FROM %(delay)s::interval)::float8)
    ), {{dequeued_columns}}
FROM chosen
WHERE w.id = chosen.id AND w.status = ANY(%(sources)s::text[])
RETURNING w.id
