-- Give a batch of queued runs the current transaction id, if theirs is one that this server has not reached.
--   indexes    durable_tail, durable_workflow_status_pkey
--   planner    no sorts
--   locks      FOR NO KEY UPDATE SKIP LOCKED; a locked run is usually about to leave its queue
--   returns    nothing
UPDATE durable_workflow_status AS w
SET enqueued_xid = pg_current_xact_id()
WHERE w.id = ANY(ARRAY(
    SELECT restored.id
    FROM durable_workflow_status AS restored
    WHERE restored.enqueued_xid >= pg_snapshot_xmax(pg_current_snapshot())
        AND restored.enqueued_xid IS DISTINCT FROM pg_current_xact_id_if_assigned()
    ORDER BY restored.enqueued_xid DESC
    LIMIT %(batch)s
    FOR NO KEY UPDATE SKIP LOCKED
))
