-- List the groups that have queued runs, by skipping from one group to the next in the index.
-- The first step has one branch for a null `after` and one for a given `after`, so that a generic plan can seek.
--   indexes    durable_group_line, index only, one seek per group
--   planner    no sorts
--   locks      nothing
--   returns    group_key, rank and line of each group's first run, and the step number; in group order. Groups in
--              `full` are omitted, except at the last step, which shows where to continue
WITH RECURSIVE walk AS (
    (
        (
            SELECT w.group_key, w.rank, w.group_line, 1 AS step
            FROM durable_workflow_status AS w
            WHERE w.queue = %(queue)s AND w.group_line IS NOT NULL AND %(after)s::text IS NULL AND {{may_start_now}}
            ORDER BY w.group_key, w.rank, w.group_line
            LIMIT 1
        )
        UNION ALL
        (
            SELECT w.group_key, w.rank, w.group_line, 1
            FROM durable_workflow_status AS w
            WHERE w.queue = %(queue)s AND w.group_line IS NOT NULL AND w.group_key > %(after)s AND {{may_start_now}}
            ORDER BY w.group_key, w.rank, w.group_line
            LIMIT 1
        )
    )
    UNION ALL
    SELECT next.group_key, next.rank, next.group_line, walk.step + 1
    FROM walk
    CROSS JOIN LATERAL (
        SELECT w.group_key, w.rank, w.group_line
        FROM durable_workflow_status AS w
        WHERE w.queue = %(queue)s AND w.group_line IS NOT NULL AND w.group_key > walk.group_key AND {{may_start_now}}
        ORDER BY w.group_key, w.rank, w.group_line
        LIMIT 1
    ) AS next
    WHERE walk.step < %(groups)s
)
SELECT walk.group_key, walk.rank, walk.group_line, walk.step
FROM walk
WHERE walk.step = %(groups)s
    OR walk.group_key NOT IN (SELECT unnest(string_to_array(%(full)s, E'\x1f')))
