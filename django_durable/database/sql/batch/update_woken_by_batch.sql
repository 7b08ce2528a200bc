-- Wake the runs that wait for the outcomes, messages and events of a batch. If one of them is locked, skip the writes
-- that would wake it. No other run can begin to wait for these writes, because that needs a lock that the batch holds.
--   indexes    durable_waiters, durable_wait_topics, durable_workflow_status_pkey
--   planner    no sorts, long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    the skipped runs, and the queue of each woken run; null for a run that must return to its queue first
WITH ended AS MATERIALIZED (
    SELECT w.id, w.parent_id
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(nullif(current_setting('durable.awaited', true), '')::text[]) AND w.id <> ALL({{skipped}})
), topics AS (
    SELECT *
    FROM unnest(%(writers)s::text[], %(ids)s::text[], %(topics)s::text[]) AS topics (writer, id, topic)
    WHERE topics.writer <> ALL({{skipped}})
), {{waiters}}, blocked AS MATERIALIZED (
    SELECT waiters.writer
    FROM waiters
    WHERE (SELECT true {{run_by_id waiters.id}} FOR NO KEY UPDATE SKIP LOCKED) IS NULL
), woken AS (
    UPDATE durable_workflow_status AS w
    -- A claim in the same round trip compares the time with its statement_timestamp(), which is the same.
    SET wake_at = least(w.wake_at, statement_timestamp()), updated_at = clock_timestamp()
    WHERE w.id = ANY(ARRAY(
            SELECT waiters.id FROM waiters WHERE waiters.writer <> ALL(ARRAY(SELECT blocked.writer FROM blocked))
        ))
        AND w.status || '' = 'WAITING'
    RETURNING CASE WHEN w.claim_seq IS NOT NULL THEN w.queue END AS queue
)
SELECT {{skip_blocked}}, ARRAY(SELECT woken.queue FROM woken)
