-- Lock out the writes that would end the waits of a batch. Each of them then either is visible to update_suspended,
-- or finds the run suspended and wakes it. Awaited runs are marked, so that their outcomes look for waiters.
--   indexes    durable_workflow_status_pkey
--   planner    no sorts, long-lived
--   locks      with SKIP LOCKED: a receiver FOR UPDATE, a publisher FOR SHARE, an awaited run FOR NO KEY UPDATE
--   returns    nothing that the caller uses; `durable.blocked` lists the runs that did not get all their locks
WITH {{conditions}}, locked AS MATERIALIZED (
    SELECT c.waiter, c.kind, c.id, CASE c.kind
        WHEN 'message' THEN (SELECT true {{run_by_id c.id}} FOR UPDATE SKIP LOCKED)
        WHEN 'result' THEN (SELECT true {{run_by_id c.id}} FOR NO KEY UPDATE SKIP LOCKED)
        -- The publisher of an event may not exist yet.
        WHEN 'event' THEN (SELECT true {{run_by_id c.id}} FOR SHARE SKIP LOCKED)
            OR (SELECT true {{run_by_id c.id}}) IS NULL
    END AS is_locked
    FROM conditions AS c
), marked AS (
    UPDATE durable_workflow_status AS w
    SET awaited = true
    WHERE w.id = ANY(ARRAY(SELECT locked.id FROM locked WHERE locked.kind = 'result' AND locked.is_locked))
        AND NOT w.awaited AND num_nonnulls(w.completed_at) = 0
)
SELECT set_config('durable.blocked', ARRAY(SELECT waiter FROM locked WHERE is_locked IS NOT TRUE)::text, true) IS NULL
