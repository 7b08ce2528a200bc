-- Stop counting cancelled runs toward limits, now that their bodies have ended.
--   rides on   durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED in id order
--   returns    id, token of each run that still counts because another transaction has locked its row
WITH given AS MATERIALIZED (
    SELECT * FROM unnest(%(ids)s::text[], %(tokens)s::uuid[]) AS given (id, token)
), held AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
    ORDER BY w.id
    FOR NO KEY UPDATE SKIP LOCKED
), freed AS (
    UPDATE durable_workflow_status AS w
    SET {{freed_columns}}
    FROM held JOIN given USING (id)
    WHERE w.id = held.id AND w.cancelled_claim = given.token
    RETURNING w.id
)
SELECT given.id, given.token
FROM given
JOIN durable_workflow_status AS w ON w.id = given.id AND w.cancelled_claim = given.token
WHERE w.id NOT IN (SELECT freed.id FROM freed)
