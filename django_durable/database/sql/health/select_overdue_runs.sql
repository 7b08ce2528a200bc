-- Find for each unpaused queue the delayed or suspended run that has been due the longest.
-- It examines at most `most` runs of each kind, and leaves out the suspended runs of `paused` workflows.
--   indexes    durable_due, durable_wake, durable_wake_into_line; it reads only the runs that are due;
--              durable_turn_changed, durable_turn_order
--   locks      nothing
--   returns    queue name, run id, how long the run has been due, whether it is suspended
WITH paused AS MATERIALIZED (
    SELECT q.name FROM durable_queue AS q WHERE q.paused_at IS NOT NULL
)
SELECT DISTINCT ON (due.queue) due.queue, due.id, statement_timestamp() - due.since, due.is_suspended
FROM (
    -- updated_at matters if the time was set in the past
    (
        SELECT w.queue, w.id, greatest(w.delay_until, w.updated_at) AS since, false AS is_suspended
        FROM durable_workflow_status AS w
        WHERE w.status = 'DELAYED' AND w.delay_until <= statement_timestamp()
        ORDER BY w.delay_until LIMIT %(most)s
    ) UNION ALL (
        SELECT w.queue, w.id, w.wake_at, true
        FROM durable_workflow_status AS w
        WHERE {{has_woken}} AND w.claim_seq IS NOT NULL AND w.queue NOT IN (TABLE paused) AND {{is_not_paused}}
        ORDER BY w.queue, w.wake_at LIMIT %(most)s
    ) UNION ALL (
        SELECT w.queue, w.id, w.wake_at, true
        FROM durable_workflow_status AS w
        WHERE {{has_woken}} AND w.claim_seq IS NULL AND w.queue NOT IN (TABLE paused) AND {{is_not_paused}}
        ORDER BY w.queue, w.wake_at LIMIT %(most)s
    ) UNION ALL
    -- the runs whose turn has come, but has not been passed to them
    SELECT w.queue, w.id, greatest(w.updated_at, cause.updated_at), false
    FROM (SELECT * FROM durable_turn AS t WHERE t.change_seq IS NOT NULL ORDER BY t.change_seq LIMIT 500) AS changed
    CROSS JOIN LATERAL (
        SELECT c.updated_at FROM durable_workflow_status AS c WHERE c.id = changed.workflow_id LIMIT 1
    ) AS cause
    CROSS JOIN LATERAL (
        SELECT n.queue, n.id, n.updated_at, n.delay_until
        FROM durable_workflow_status AS n
        WHERE n.id = (
            SELECT t.workflow_id FROM durable_turn AS t
            WHERE t.key = changed.key AND t.state <> 'left'
            ORDER BY t.state, t.position
            LIMIT 1
        )
        LIMIT 1
    ) AS w
    WHERE w.delay_until = {{awaiting_turn}}
) AS due
WHERE due.queue NOT IN (TABLE paused)
ORDER BY due.queue, due.since
