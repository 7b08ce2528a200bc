-- Read the next queued runs after a position, without excluding any key, partition or group.
--   indexes    durable_line, index only
--   planner    no sorts, long-lived
--   locks      nothing
--   returns    id, rank, line, partition_key, limit_key in queue order
SELECT w.id, w.rank, w.line, w.partition_key, w.limit_key
FROM durable_workflow_status AS w
WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND (w.rank, w.line) > (%(rank)s::int, %(line)s::bigint)
    AND {{may_start_now}}
ORDER BY w.rank, w.line
LIMIT %(size)s
