-- Count the queued runs of each limit key, among at most `most` queued runs.
--   indexes    durable_line
--   locks      nothing
--   returns    limit key or null, queued runs
SELECT queued.limit_key, count(*)
FROM (
    SELECT w.limit_key FROM durable_workflow_status AS w
    WHERE w.line IS NOT NULL ORDER BY w.queue, w.rank, w.line LIMIT %(most)s
) AS queued
GROUP BY 1
