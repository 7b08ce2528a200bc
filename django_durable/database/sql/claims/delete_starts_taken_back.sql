-- Remove runs from the rate limit counts before the worker releases them unstarted. Each claim token must match.
-- The claim inserted the starts and was the last transaction to write the run, so both have the same xmin. The starts
-- of one claim are interchangeable. Runs with checkpoints are skipped, because a woken run has counted no start.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_rate_window
--   locks      FOR NO KEY UPDATE SKIP LOCKED in id order, then the starts
--   returns    the ids of the deleted starts
WITH locked AS MATERIALIZED (
    SELECT w.id, w.claim_token, w.xmin AS claim, w.started_at, w.queue, w.partition_key, w.limit_key
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
    ORDER BY w.id
    FOR NO KEY UPDATE SKIP LOCKED
), counted AS MATERIALIZED (
    SELECT bucket.name, locked.claim, min(locked.started_at) AS since, count(*) AS starts
    FROM locked
    JOIN unnest(%(ids)s::text[], %(tokens)s::uuid[]) AS given (id, token)
        ON given.id = locked.id AND given.token = locked.claim_token AND given.id <> ALL({{skipped}})
    CROSS JOIN LATERAL unnest(ARRAY[
        concat_ws(E'\x1f', 'queue', locked.queue),
        concat_ws(E'\x1f', 'partition', locked.queue, coalesce(locked.partition_key, '')),
        E'limit\x1f' || locked.limit_key
    ]) AS bucket (name)
    WHERE (SELECT true FROM durable_step_output AS s WHERE s.workflow_id = locked.id LIMIT 1) IS NULL
    GROUP BY bucket.name, locked.claim
)
DELETE FROM durable_rate_start AS gone
WHERE gone.ctid = ANY(ARRAY(
    SELECT first.ctid
    FROM counted
    CROSS JOIN LATERAL (
        SELECT s.ctid
        FROM durable_rate_start AS s
        WHERE s.bucket = counted.name AND s.started_at >= counted.since AND s.xmin = counted.claim
        ORDER BY s.started_at
        LIMIT counted.starts
    ) AS first
))
RETURNING gone.id
