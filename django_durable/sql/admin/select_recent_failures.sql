-- Count the newest `most` recent failures, once by workflow and cause and once by queue.
-- Causes are grouped by their class name, because release 0.1.0 did not always store the module.
--   rides on   durable_failed, or durable_failed_alike if few runs failed
--   locks      nothing
--   returns    queue or null, workflow, error type, count, id of the latest failure, time since that failure
SELECT failed.queue, failed.name, max(failed.kind COLLATE "C"), count(*),
    (array_agg(failed.id ORDER BY failed.completed_at DESC))[1], statement_timestamp() - max(failed.completed_at)
FROM (
    SELECT w.id, w.queue, w.name, w.completed_at, {{error_cause}} AS kind
    FROM durable_workflow_status AS w
    WHERE w.status = 'ERROR' AND w.completed_at > statement_timestamp() - make_interval(secs => %(seconds)s)
    ORDER BY w.completed_at DESC
    LIMIT %(most)s
) AS failed
GROUP BY GROUPING SETS ((failed.name, split_part(split_part(failed.kind, ':', -1), '.', -1)), (failed.queue))
ORDER BY 6
