-- Claim the first runs of a queue without limits or fairness, in one statement.
--   indexes    durable_line, durable_limit_patterns; a first scan, without locks, checks whether one of these runs has a limit of its own.
--              For duplicates: durable_stopping
--   planner    no sorts, long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED on the rows it claims
--   returns    claimed_run_columns, or one row of nulls if there is nothing to claim. No rows if the claim needs a plan:
--              the queue is now paused or limited, or one of the runs has a limited key
WITH plain AS MATERIALIZED (
    SELECT {{claim_settings}}
    FROM durable_queue AS q
    WHERE {{queue_without_limits}} AND {{read_committed}} AND {{slots_left}} IS NOT NULL
        AND (NOT EXISTS (SELECT FROM durable_limit) OR NOT EXISTS (
            SELECT FROM (
                SELECT w.limit_key
                FROM durable_workflow_status AS w
                WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND {{may_start_now}} AND {{before_woken}}
                ORDER BY w.rank, w.line
                LIMIT {{slots_left}}
            ) AS first
            JOIN durable_limit AS l ON l.key = first.limit_key
        ))
), head AS MATERIALIZED (
    SELECT w.ctid, w.limit_key
    FROM durable_workflow_status AS w
    WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND {{may_start_now}} AND EXISTS (SELECT FROM plain)
        AND {{before_woken}} AND {{awaits_no_commit}}
    ORDER BY w.rank, w.line
    LIMIT {{slots_left}}
    FOR NO KEY UPDATE SKIP LOCKED
), limited AS MATERIALIZED (
    SELECT FROM head WHERE {{has_limit_or_hold head.limit_key}}
), taken AS (
    UPDATE durable_workflow_status AS w
    SET {{started_columns}}, {{dequeued_columns}}
    WHERE w.ctid = ANY(ARRAY(SELECT head.ctid FROM head)) AND NOT EXISTS (SELECT FROM limited)
    RETURNING {{claimed_run_columns}}
)
SELECT taken.* FROM plain LEFT JOIN taken ON true WHERE NOT EXISTS (SELECT FROM limited)
