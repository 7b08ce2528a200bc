-- Wake the runs that wait for what this transaction has written: outcomes, messages or events.
--   indexes    durable_waiters, durable_wait_topics, durable_workflow_status_pkey
--   planner    no sorts
--   locks      FOR NO KEY UPDATE in id order
--   returns    the ids of the woken runs
WITH ended AS MATERIALIZED (
    SELECT w.id, w.parent_id
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ended)s::text[]) AND w.awaited AND num_nonnulls(w.completed_at) = 1
), topics AS (
    SELECT NULL::text AS writer, * FROM unnest(%(ids)s::text[], %(topics)s::text[]) AS topics (id, topic)
), {{waiters}}, locked AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(ARRAY(SELECT waiters.id FROM waiters))
    ORDER BY w.id
    FOR NO KEY UPDATE
)
UPDATE durable_workflow_status AS w
SET wake_at = clock_timestamp(), updated_at = clock_timestamp()
WHERE w.id = ANY(ARRAY(SELECT locked.id FROM locked)) AND w.status || '' = 'WAITING'
RETURNING w.id
