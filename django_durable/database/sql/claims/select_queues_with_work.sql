-- Find which of a worker's queues have a run that it may start, and read their limits.
--   indexes    durable_line, one seek per queue; a plain EXISTS would be planned as a join with all queued runs
--   locks      nothing
--   returns    name, then the columns of planner.limits.QueueLimits
SELECT given.name, {{queue_limit_columns}}
FROM unnest(%(queues)s::text[]) AS given (name)
JOIN durable_queue AS q ON q.name = given.name
CROSS JOIN LATERAL (
    SELECT 1
    FROM durable_workflow_status AS w
    WHERE w.queue = given.name AND w.line IS NOT NULL AND {{may_start_now}}
    ORDER BY w.rank, w.line
    LIMIT 1
) AS first
