-- Count the runs of each schedule that were created between `since` and `middle`, and after that. The names come from
-- the runs, because a schedule may have been deleted.
--   indexes    durable_of_schedule
--   locks      nothing
--   returns    the fields of `runs.trends.ScheduleSize`
WITH RECURSIVE schedules (name) AS (
    SELECT min(w.schedule_name) FROM durable_workflow_status AS w
    UNION ALL
    SELECT (SELECT min(w.schedule_name) FROM durable_workflow_status AS w WHERE w.schedule_name > schedules.name)
    FROM schedules
    WHERE schedules.name IS NOT NULL
)
SELECT schedules.name, newest.name, newest.queue, recent.previous, recent.runs - recent.previous,
    least(recent.first, older.first) AT TIME ZONE 'UTC'
FROM schedules
CROSS JOIN LATERAL (
    SELECT w.name, w.queue FROM durable_workflow_status AS w
    WHERE w.schedule_name = schedules.name
    ORDER BY w.created_at DESC LIMIT 1
) AS newest
CROSS JOIN LATERAL (
    SELECT count(*) AS runs, count(*) FILTER (WHERE w.created_at < %(middle)s::timestamptz) AS previous,
        min(w.created_at) AS first
    FROM durable_workflow_status AS w
    WHERE w.schedule_name = schedules.name AND w.created_at >= %(since)s::timestamptz
) AS recent
CROSS JOIN LATERAL (
    -- These may have finished after `since`.
    SELECT min(created_at) AS first FROM (
        SELECT w.created_at FROM durable_workflow_status AS w
        WHERE w.schedule_name = schedules.name AND w.created_at < %(since)s::timestamptz
        ORDER BY w.created_at DESC LIMIT 5
    ) AS last_five
) AS older
