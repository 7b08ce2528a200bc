-- Claim all planned runs. Claim none if one is locked elsewhere or gone, because that may change the plan.
-- If the plan `has_limits`, also claim none unless select_plan_fits has just approved it.
-- If another transaction changed a row after the statement began, the lock is on a row version that the UPDATE cannot
-- see. That run keeps its position and is left to the next claim.
--   indexes    durable_workflow_status_pkey, then the locked rows by ctid; the status is checked outside the scan, so
--              no other index can be used. For duplicates: durable_stopping
--   planner    no sorts, long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    claimed_run_columns of the claimed runs
WITH locked AS MATERIALIZED (
    SELECT w.ctid, w.id, w.status, w.queue, w.expires_at, w.app_version
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[]) AND {{awaits_no_commit}}
        AND (NOT %(has_limits)s OR current_setting('durable.plan_fits', true) = 'true')
    FOR NO KEY UPDATE SKIP LOCKED
), whole AS MATERIALIZED (
    SELECT array_agg(w.ctid) AS tids, {{claim_settings}}
    FROM locked AS w
    WHERE w.status = 'ENQUEUED' AND w.queue = %(queue)s AND {{may_start_now}}
    HAVING count(*) = cardinality(%(ids)s::text[])
)
UPDATE durable_workflow_status AS w
SET {{started_columns}}, {{dequeued_columns}}
WHERE w.ctid = ANY((SELECT whole.tids FROM whole)::tid[])
RETURNING {{claimed_run_columns}}
