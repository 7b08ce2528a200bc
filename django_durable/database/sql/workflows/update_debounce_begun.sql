-- Mark a delayed run as debounced: later calls can postpone it until `max_wait` has passed.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   indexes    durable_workflow_status_pkey
--   locks      the row
--   returns    nothing
UPDATE durable_workflow_status AS w
SET headers = w.headers || jsonb_strip_nulls(jsonb_build_object(
        'bounces', true,
        'bounces_until', clock_timestamp() + make_interval(secs => extract(epoch FROM %(max_wait)s::interval)::float8)
    )),
    delay_until = least(
        w.delay_until, clock_timestamp() + make_interval(secs => extract(epoch FROM %(max_wait)s::interval)::float8)
    )
WHERE w.id = %(id)s AND w.status || '' = 'DELAYED'
