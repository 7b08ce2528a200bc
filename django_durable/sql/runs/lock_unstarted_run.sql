-- Keep a queued or delayed run from starting until this transaction ends. Claims skip locked rows.
-- The lock is shared, so that callers who enqueue the same run do not wait for each other. Overlapping callers could
-- then hold the run forever, so once it is overdue, only a caller who finds it unlocked holds it.
--   rides on   durable_workflow_status_pkey
--   locks      the row, FOR SHARE; if it is overdue, FOR NO KEY UPDATE SKIP LOCKED
--   returns    the id; nothing if the run has started, or is overdue and locked
WITH shared AS (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.id = %(id)s AND w.status || '' IN ('DELAYED', 'ENQUEUED')
        AND greatest(w.updated_at, w.delay_until) > statement_timestamp() - interval '5 seconds'
    FOR SHARE
), overdue AS (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.id = %(id)s AND w.status || '' IN ('DELAYED', 'ENQUEUED') AND NOT EXISTS (SELECT FROM shared)
    FOR NO KEY UPDATE SKIP LOCKED
)
SELECT id FROM shared UNION ALL SELECT id FROM overdue
