-- Lock the schedules whose next occurrence is due or has not been computed yet.
-- A worker skips a schedule that its code does not declare, or whose workflow its code does not mark as schedulable.
--   indexes    durable_schedule_due
--   locks      FOR UPDATE SKIP LOCKED, the most overdue first
--   returns    the columns of schedules.firing.DueSchedule; times are in UTC, as some projects read naive datetimes
SELECT
    s.name, s.workflow, s.queue, s.cron, s.interval, s.zone, s.input, s.serialization, s.options::text, s.catch_up,
    s.jitter, s.next_at AT TIME ZONE 'UTC', s.last_fired_at AT TIME ZONE 'UTC', s.origin AT TIME ZONE 'UTC',
    s.starts_after AT TIME ZONE 'UTC', statement_timestamp() AT TIME ZONE 'UTC'
FROM durable_schedule AS s
WHERE (s.next_at IS NULL OR s.next_at <= statement_timestamp()) AND {{schedule_is_ours}}
ORDER BY s.next_at NULLS FIRST
LIMIT %(batch)s
FOR UPDATE SKIP LOCKED
