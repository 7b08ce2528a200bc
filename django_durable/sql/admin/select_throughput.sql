-- Count the runs that finished and the runs that failed in each period since `start`. Each of the two counts covers at
-- most its newest `most` runs, and reads only an index.
--   rides on   durable_settled, durable_failed
--   locks      nothing
--   returns    whether the row counts failures, number of the period (0 is the first), count
SELECT counted.failed, floor(extract(epoch FROM counted.period - %(start)s::timestamptz) / %(seconds)s)::int, counted.total
FROM (
    SELECT ended.failed, date_bin(make_interval(secs => %(seconds)s), ended.completed_at, %(start)s) AS period,
        count(*) AS total
    FROM (
        (
            SELECT false AS failed, w.completed_at FROM durable_workflow_status AS w
            WHERE w.completed_at >= %(start)s ORDER BY w.completed_at DESC LIMIT %(most)s
        ) UNION ALL (
            SELECT true, w.completed_at FROM durable_workflow_status AS w
            WHERE w.status = 'ERROR' AND w.completed_at >= %(start)s ORDER BY w.completed_at DESC LIMIT %(most)s
        )
    ) AS ended
    GROUP BY 1, 2
) AS counted
