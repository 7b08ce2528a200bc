-- Lock the schedules whose next occurrence is due or has not been computed yet.
-- A worker skips a schedule that its code does not declare, or whose workflow its code does not mark as schedulable.
--   indexes    durable_schedule_next
--   planner    no sorts
--   locks      FOR UPDATE SKIP LOCKED, the most overdue first
--   returns    the columns of schedules.firing.DueSchedule; times are in UTC, as some projects read naive datetimes
SELECT
    s.name, s.workflow, s.queue, s.cron, s.interval, s.zone, s.input, s.serialization, s.options::text,
    s.inherited::text, s.templates::text, s.parameters::text, s.catch_up, s.jitter, s.next_at AT TIME ZONE 'UTC',
    s.last_fired_at AT TIME ZONE 'UTC', s.origin AT TIME ZONE 'UTC', s.starts_after AT TIME ZONE 'UTC',
    statement_timestamp() AT TIME ZONE 'UTC'
FROM (
    SELECT * FROM (
        SELECT * FROM durable_schedule AS s
        WHERE s.next_at IS NULL AND s.starts_after >= {{cursor_time lookback}} AND {{schedule_is_ours}}
        FOR UPDATE SKIP LOCKED
    ) AS new
    UNION ALL
    SELECT * FROM (
        SELECT * FROM durable_schedule AS s
        WHERE {{is_due s.next_at}} AND {{schedule_is_ours}}
        ORDER BY s.next_at NULLS FIRST
        FOR UPDATE SKIP LOCKED
    ) AS due
) AS s
LIMIT %(batch)s
