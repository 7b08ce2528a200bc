-- Claim the first runs of a queue without limits or fairness, in one statement.
--   rides on   durable_line; a first scan, without locks, checks whether one of these runs has a limited key
--   locks      FOR NO KEY UPDATE SKIP LOCKED on the rows it claims
--   returns    claimed_run_columns; no rows if the queue is now paused or limited, or one of the runs has a limited key
WITH plain AS MATERIALIZED (
    SELECT {{commit_without_disk}}, {{idle_timeout}}
    FROM durable_queue AS q
    WHERE {{queue_without_limits}} AND {{read_committed}}
        AND (NOT EXISTS (SELECT FROM durable_limit) OR NOT EXISTS (
            SELECT FROM (
                SELECT w.limit_key
                FROM durable_workflow_status AS w
                WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND {{may_start_now}}
                ORDER BY w.rank, w.line
                LIMIT %(slots)s
            ) AS first
            JOIN durable_limit AS l ON l.key = first.limit_key
        ))
), head AS MATERIALIZED (
    SELECT w.ctid, w.limit_key
    FROM durable_workflow_status AS w
    WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND {{may_start_now}} AND EXISTS (SELECT FROM plain)
    ORDER BY w.rank, w.line
    LIMIT %(slots)s
    FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE durable_workflow_status AS w
SET {{started_columns}}, {{dequeued_columns}}
WHERE w.ctid = ANY(ARRAY(SELECT head.ctid FROM head))
    AND NOT EXISTS (SELECT FROM head AS any_of JOIN durable_limit AS l ON l.key = any_of.limit_key)
RETURNING {{claimed_run_columns}}
