-- After a limit has changed, wake the runs of the first steps that wait for it. Those steps then reschedule the rest.
--   indexes    durable_workflow_status_pkey; it reads all waiters, because limits rarely change
--   locks      the runs FOR NO KEY UPDATE SKIP LOCKED
--   returns    the ids of the woken runs
WITH moved AS (
    SELECT line.workflow_id, statement_timestamp() + line.position * interval '1 microsecond' AS due_at
    FROM (
        SELECT t.workflow_id, row_number() OVER (PARTITION BY t.key ORDER BY t.id) AS position
        FROM durable_rate_waiter AS t
        WHERE (t.key = ANY(%(keys)s::text[]) OR t.key ^@ ANY(%(prefixes)s::text[])) AND {{waiter_is_live}}
    ) AS line
    -- One is enough, unless its run is locked or its queue is paused.
    WHERE line.position <= 3
), {{wake_waiting_steps}}
