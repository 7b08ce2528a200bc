-- Change the priority of runs that have not ended, or replace the attributes of any runs.
-- A queued run arrives anew, because the cursors of its new priority may have passed its position. So does a due run
-- whose priority is raised. One whose priority is lowered keeps its age, and can wait for the next full pass.
--   indexes    durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    the ids of the changed runs
UPDATE durable_workflow_status AS w
SET priority = coalesce(%(priority)s, w.priority), attributes = coalesce(%(attributes)s::jsonb, w.attributes),
    enqueued_xid = CASE
        WHEN w.enqueued_xid IS NOT NULL AND %(priority)s::int IS NOT NULL THEN pg_current_xact_id()
        ELSE w.enqueued_xid
    END,
    wake_at = CASE
        WHEN w.wake_at < statement_timestamp() AND w.priority < %(priority)s::int THEN clock_timestamp()
        ELSE w.wake_at
    END,
    updated_at = clock_timestamp()
WHERE w.id = ANY(%(ids)s::text[])
RETURNING w.id
