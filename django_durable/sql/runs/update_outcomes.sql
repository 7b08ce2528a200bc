-- Write the outcomes of many runs. Each is written only if its claim token still matches.
--   rides on   durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE in id order
--   returns    array index (from 0) of each outcome, and whether it was left unwritten for a transaction that wakes its
--              waiters; omits runs that were superseded
WITH ended AS MATERIALIZED (
    SELECT * FROM unnest(
        %(ids)s::text[], %(tokens)s::uuid[], %(statuses)s::text[], %(outputs)s::text[], %(errors)s::text[]
    ) WITH ORDINALITY AS ended (id, token, status, output, error, place)
), owned AS MATERIALIZED (
    SELECT w.id, w.claim_token, w.awaited AND NOT %(wakes_waiters)s AS is_left
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
    ORDER BY w.id
    FOR NO KEY UPDATE
), settled AS (
    UPDATE durable_workflow_status AS w
    SET {{outcome_columns}}
    FROM ended
    JOIN owned USING (id)
    WHERE w.id = ended.id AND w.claim_token = ended.token AND NOT owned.is_left
    RETURNING ended.place
)
SELECT settled.place::int - 1, false FROM settled
UNION ALL
SELECT ended.place::int - 1, true
FROM ended
JOIN owned ON owned.id = ended.id AND owned.claim_token = ended.token
WHERE owned.is_left
