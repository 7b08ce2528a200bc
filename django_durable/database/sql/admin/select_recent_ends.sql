-- Count the runs that ended recently, by queue and time bucket. Only the newest `most` runs are counted.
--   indexes    durable_settled
--   locks      nothing
--   returns    queue, time bucket (0 is the latest), ended runs, how many of them failed
SELECT binned.queue, round(date_part('epoch', statement_timestamp() - binned.since) / %(seconds)s)::int - 1,
    binned.total, binned.failed
FROM (
    -- As subqueries, the length and the origin of the buckets are computed once, and not for each run.
    SELECT ended.queue,
        date_bin((SELECT make_interval(secs => %(seconds)s)), ended.completed_at, (SELECT statement_timestamp())) AS since,
        count(*) AS total, count(*) FILTER (WHERE ended.status = 'ERROR') AS failed
    FROM (
        SELECT w.queue, w.status, w.completed_at
        FROM durable_workflow_status AS w
        WHERE w.completed_at > statement_timestamp() - make_interval(secs => %(whole)s)
        ORDER BY w.completed_at DESC
        LIMIT %(most)s
    ) AS ended
    GROUP BY 1, 2
) AS binned
