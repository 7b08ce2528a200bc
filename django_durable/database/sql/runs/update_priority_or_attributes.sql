-- Change the priority of runs, or replace their attributes. If `priority` or `attributes` is null, that column is kept.
-- For a change of priority, the caller passes only runs that have not ended.
-- A worker may keep a cursor for each priority: a position at which it starts reading, to skip dead rows. A run that
-- moves to another priority can land before that cursor, so two more columns are changed to keep it in view.
--   indexes    durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    the ids of the changed runs
UPDATE durable_workflow_status AS w
SET priority = coalesce(%(priority)s, w.priority), attributes = coalesce(%(attributes)s::jsonb, w.attributes),
    -- Reset `enqueued_xid` of a queued run, so that workers treat it as newly enqueued. Otherwise, a cursor that is
    -- past its position would skip it.
    enqueued_xid = CASE
        WHEN w.enqueued_xid IS NOT NULL AND %(priority)s::int IS NOT NULL THEN pg_current_xact_id()
        ELSE w.enqueued_xid
    END,
    -- Suspended runs that are due are read in order of wake time. If such a run's priority is raised, set its wake time
    -- to now, which no cursor has passed. If it is lowered, the run keeps its wake time. It may then have to wait until
    -- a worker next reads from the front, which happens every FULL_DISCOVERY_INTERVAL.
    wake_at = CASE
        WHEN w.wake_at < statement_timestamp() AND w.priority < %(priority)s::int THEN clock_timestamp()
        ELSE w.wake_at
    END,
    updated_at = clock_timestamp()
WHERE w.id = ANY(%(ids)s::text[])
RETURNING w.id
