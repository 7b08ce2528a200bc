-- Lock the planned runs before claiming them. If one is locked elsewhere or gone, the plan may change.
--   indexes    durable_workflow_status_pkey; the status is checked outside the scan, so no other index can be used
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    the ids of the runs that this transaction has locked and that are still queued
WITH bounded AS MATERIALIZED (
    SELECT {{idle_timeout}}
), locked AS MATERIALIZED (
    SELECT w.id, w.status, w.queue, w.expires_at, w.app_version
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[]) AND EXISTS (SELECT FROM bounded) AND {{awaits_no_commit}}
    FOR NO KEY UPDATE SKIP LOCKED
)
SELECT w.id FROM locked AS w WHERE w.status = 'ENQUEUED' AND w.queue = %(queue)s AND {{may_start_now}}
