-- Count the runs of each schedule that were created since the time `since`, and up to five older ones, which may have
-- finished after it. The names come from the runs, because a schedule may have been deleted.
--   indexes    durable_of_schedule
--   locks      nothing
--   returns    the schedule's name, when the first of these runs was created, and their number
WITH RECURSIVE schedules (name) AS (
    SELECT min(w.schedule_name) FROM durable_workflow_status AS w
    UNION ALL
    SELECT (SELECT min(w.schedule_name) FROM durable_workflow_status AS w WHERE w.schedule_name > schedules.name)
    FROM schedules
    WHERE schedules.name IS NOT NULL
)
SELECT schedules.name, min(runs.created_at) AT TIME ZONE 'UTC', count(*)
FROM schedules
CROSS JOIN LATERAL (
    SELECT w.created_at FROM durable_workflow_status AS w
    WHERE w.schedule_name = schedules.name AND w.created_at >= %(since)s::timestamptz
    UNION ALL (
        SELECT w.created_at FROM durable_workflow_status AS w
        WHERE w.schedule_name = schedules.name AND w.created_at < %(since)s::timestamptz
        ORDER BY w.created_at DESC LIMIT 5
    )
) AS runs
GROUP BY schedules.name
