-- Count the newest `most` recent failures, once by workflow and error type and once by queue.
-- The error type is the first type in the stored error. If the error starts with it, no regular expression is needed,
-- and 10,000 failures take 1 ms instead of 100 ms.
--   rides on   durable_failed, or durable_failed_alike if few runs failed
--   locks      nothing
--   returns    queue or null, workflow, error type, count, id of the latest failure, time since that failure
SELECT failed.queue, failed.name, failed.kind, count(*), (array_agg(failed.id ORDER BY failed.completed_at DESC))[1],
    statement_timestamp() - max(failed.completed_at)
FROM (
    SELECT w.id, w.queue, w.name, w.completed_at,
        CASE WHEN left(w.error, 7) = '{"type"' THEN split_part(w.error, '"', 4) ELSE {{error_type}} END AS kind
    FROM durable_workflow_status AS w
    WHERE w.status = 'ERROR' AND w.completed_at > statement_timestamp() - make_interval(secs => %(seconds)s)
    ORDER BY w.completed_at DESC
    LIMIT %(most)s
) AS failed
GROUP BY GROUPING SETS ((failed.name, failed.kind), (failed.queue))
ORDER BY 6
