-- Claim the first runs after the cursor of a queue without limits or fairness, in one statement.
-- It skips rows that other claims have locked, but returns them, because the cursor must not advance past them. If too
-- few unlocked rows remain, or if a row has a limited key, it claims nothing.
--   indexes    durable_line, one seek; durable_limit_patterns; then the rows by ctid. The status check, which has no
--              index, drops runs that another worker claimed after the statement began. For duplicates: durable_stopping
--   planner    no sorts
--   locks      FOR NO KEY UPDATE SKIP LOCKED on the rows it claims
--   returns    id, rank, line of each row read, then claimed_run_columns, or nulls if it was not claimed; no rows if
--              the queue is now paused or limited
WITH plain AS MATERIALIZED (
    SELECT {{claim_settings}}
    FROM durable_queue AS q
    WHERE {{queue_without_limits}} AND {{read_committed}} AND {{slots_left}} IS NOT NULL
), seen AS MATERIALIZED (
    SELECT w.id, w.rank, w.line, w.limit_key, w.ctid AS tid
    FROM durable_workflow_status AS w
    WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND w.rank = %(rank)s AND w.line > %(line)s AND {{may_start_now}}
        AND EXISTS (SELECT FROM plain)
    ORDER BY w.rank, w.line
    LIMIT %(most)s
), free AS MATERIALIZED (
    SELECT w.ctid AS tid
    FROM durable_workflow_status AS w
    WHERE w.ctid = ANY(ARRAY(SELECT seen.tid FROM seen)) AND w.status = 'ENQUEUED' AND {{awaits_no_commit}}
        AND NOT EXISTS (SELECT FROM seen WHERE {{has_limit_or_hold seen.limit_key}})
    ORDER BY w.rank, w.line
    LIMIT {{slots_left}}
    FOR NO KEY UPDATE SKIP LOCKED
), taken AS (
    UPDATE durable_workflow_status AS w
    SET {{started_columns}}, {{dequeued_columns}}
    WHERE w.ctid = ANY(ARRAY(SELECT free.tid FROM free))
        AND (SELECT count(*) FROM free) = least((SELECT count(*) FROM seen), {{slots_left}})
    RETURNING {{claimed_run_columns}}
)
SELECT seen.id, seen.rank, seen.line, taken.*
FROM seen
LEFT JOIN taken ON taken.id = seen.id
