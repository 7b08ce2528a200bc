-- Read the times of the next `batch` active schedules whose names follow `after`.
--   indexes    durable_schedule_pkey
--   planner    no sorts
--   locks      nothing
--   returns    the columns of maintenance.future_times.ScheduleTimes; times are in UTC, as in lock_due_schedules
SELECT
    s.name, s.cron, s.interval, s.zone, s.origin AT TIME ZONE 'UTC', s.next_at AT TIME ZONE 'UTC',
    s.last_fired_at AT TIME ZONE 'UTC', statement_timestamp() AT TIME ZONE 'UTC'
FROM durable_schedule AS s
WHERE s.name > %(after)s AND s.paused_at IS NULL AND s.next_at IS NOT NULL
ORDER BY s.name
LIMIT %(batch)s
