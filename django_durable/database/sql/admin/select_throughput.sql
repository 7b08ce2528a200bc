-- Count the runs that finished and the runs that failed in each of `periods` periods that begin at `start`. Each of the
-- two counts goes back in time until it has covered `most` runs. Counting one range of an index for each period is
-- much faster than computing the period of each run.
--   indexes    durable_settled, durable_failed
--   locks      nothing
--   returns    finished runs and failed runs of each period, oldest first
WITH RECURSIVE counted (period, finished, failed, finished_left, failed_left) AS (
    SELECT %(periods)s::int, 0::bigint, 0::bigint, %(most)s::bigint, %(most)s::bigint
    UNION ALL
    SELECT later.period - 1, finished.total, failed.total,
        later.finished_left - finished.total, later.failed_left - failed.total
    FROM counted AS later
    CROSS JOIN LATERAL (
        SELECT %(start)s::timestamptz + make_interval(secs => %(seconds)s::float8 * (later.period - 1)) AS since,
            %(start)s::timestamptz + make_interval(secs => %(seconds)s::float8 * later.period) AS until
    ) AS edges
    CROSS JOIN LATERAL (
        SELECT count(*) AS total
        FROM (
            SELECT FROM durable_workflow_status AS w
            WHERE w.completed_at >= edges.since AND w.completed_at < edges.until
            ORDER BY w.completed_at LIMIT later.finished_left
        ) AS runs
    ) AS finished
    CROSS JOIN LATERAL (
        SELECT count(*) AS total
        FROM (
            SELECT FROM durable_workflow_status AS w
            WHERE w.status = 'ERROR' AND w.completed_at >= edges.since AND w.completed_at < edges.until
            ORDER BY w.completed_at DESC LIMIT later.failed_left
        ) AS runs
    ) AS failed
    WHERE later.period > 0
)
SELECT counted.finished, counted.failed FROM counted WHERE counted.period < %(periods)s::int ORDER BY counted.period
