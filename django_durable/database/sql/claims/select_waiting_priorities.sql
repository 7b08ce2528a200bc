-- List every rank that has queued runs. This is the full pass of a queue without limits or fairness.
--   indexes    durable_line, one seek per rank, and a scan of the paused runs at its front
--   planner    no sorts
--   locks      nothing
--   returns    rank, line of the first row of each
WITH RECURSIVE walk AS (
    (
        SELECT w.rank, w.line
        FROM durable_workflow_status AS w
        WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND {{is_not_paused}}
        ORDER BY w.rank, w.line
        LIMIT 1
    )
    UNION ALL
    SELECT next.rank, next.line
    FROM walk
    CROSS JOIN LATERAL (
        SELECT w.rank, w.line
        FROM durable_workflow_status AS w
        WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND w.rank > walk.rank AND {{is_not_paused}}
        ORDER BY w.rank, w.line
        LIMIT 1
    ) AS next
)
SELECT walk.rank, walk.line FROM walk
