-- Count the newest `most` recent failures, once by workflow and cause and once by queue.
-- Causes are grouped by their class name, because release 0.1.0 did not always store the module.
-- The inner grouping needs no sort, and leaves only a few rows for the outer one.
--   rides on   durable_failed, or durable_failed_alike if few runs failed
--   locks      nothing
--   returns    queue or null, workflow, error type, count, id of the latest failure, time since that failure
SELECT alike.queue, alike.name, max(alike.kind COLLATE "C"), sum(alike.total)::bigint,
    (array_agg(latest.id ORDER BY alike.completed_at DESC))[1], statement_timestamp() - max(alike.completed_at)
FROM (
    SELECT failed.queue, failed.name, failed.kind, count(*) AS total, max(failed.completed_at) AS completed_at
    FROM (
        SELECT w.queue, w.name, w.completed_at, {{error_cause}} AS kind
        FROM durable_workflow_status AS w
        WHERE w.status = 'ERROR' AND w.completed_at > statement_timestamp() - make_interval(secs => %(seconds)s)
        ORDER BY w.completed_at DESC
        LIMIT %(most)s
    ) AS failed
    GROUP BY 1, 2, 3
) AS alike
CROSS JOIN LATERAL (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.status = 'ERROR' AND w.completed_at = alike.completed_at AND w.name = alike.name
        AND {{error_cause}} IS NOT DISTINCT FROM alike.kind
    LIMIT 1
) AS latest
GROUP BY GROUPING SETS ((alike.name, split_part(split_part(alike.kind, ':', -1), '.', -1)), (alike.queue))
ORDER BY 6
