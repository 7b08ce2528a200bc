-- Find the queued runs that became visible since a snapshot: the first of each queue, group and rank.
--   indexes    durable_tail; the ORDER BY prevents a sequential scan of a table without statistics
--   planner    no sorts
--   locks      nothing
--   returns    snapshot_columns, then queue, group_key, rank, line, row count; if no run is new, one row with the
--              snapshot and nulls
SELECT {{snapshot_columns}}, arrived.queue, arrived.group_key, arrived.rank, arrived.line, arrived.rows
FROM (SELECT 1) AS always
LEFT JOIN (
    SELECT new.queue, new.group_key, new.rank, min(new.line) AS line, count(*) AS rows
    FROM (
        (
            SELECT w.queue, w.group_key, w.rank, w.line
            FROM durable_workflow_status AS w
            WHERE w.enqueued_xid IS NOT NULL AND w.enqueued_xid >= %(xmax)s::xid8
            ORDER BY w.enqueued_xid
            LIMIT %(most)s
        )
        UNION ALL
        SELECT w.queue, w.group_key, w.rank, w.line
        FROM durable_workflow_status AS w
        WHERE w.enqueued_xid IS NOT NULL AND w.enqueued_xid = ANY(%(running)s::xid8[])
    ) AS new
    GROUP BY new.queue, new.group_key, new.rank
) AS arrived ON true
