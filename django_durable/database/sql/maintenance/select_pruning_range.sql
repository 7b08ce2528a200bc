-- Find the range of a pruning pass, which covers the runs of one status that are older than `age`.
-- If more than `many` runs of any status are that old, those that ended before `resume_at` are left out.
--   indexes    durable_settled, durable_failed
--   planner    no sorts, never prepared
--   locks      nothing
--   returns    in UTC: when the first run in the range ended, or null if there is none; and the end of the range
SELECT (
    SELECT w.completed_at
    FROM durable_workflow_status AS w
    WHERE w.status = %(status)s AND w.completed_at < cutoff AND w.completed_at >= coalesce((
        SELECT %(resume_at)s::timestamptz
        FROM durable_workflow_status AS older
        WHERE older.completed_at < cutoff
        ORDER BY older.completed_at
        OFFSET %(many)s LIMIT 1
    ), '-infinity')
    ORDER BY w.completed_at
    LIMIT 1
) AT TIME ZONE 'UTC', cutoff AT TIME ZONE 'UTC'
FROM (SELECT statement_timestamp() - make_interval(secs => extract(epoch FROM %(age)s::interval)::float8)) AS past (cutoff)
