-- Check which runs are still queued, to distinguish runs that are locked elsewhere from runs that are gone.
--   indexes    durable_workflow_status_pkey
--   locks      nothing
--   returns    the ids of the runs whose committed status is still queued
WITH found AS MATERIALIZED (
    SELECT w.id, w.status, w.queue, w.expires_at, w.app_version
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
)
SELECT w.id FROM found AS w WHERE w.status = 'ENQUEUED' AND w.queue = %(queue)s AND {{may_start_now}}
