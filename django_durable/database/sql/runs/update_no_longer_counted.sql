-- Stop counting cancelled runs toward limits, now that their bodies have ended. A deleted run has left a stand-in.
--   indexes    durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED in id order
--   returns    id, token of each run that still counts because another transaction has locked its row
WITH counted AS MATERIALIZED (
    SELECT given.id, given.token, w.id AS row_id
    FROM unnest(%(ids)s::text[], %(tokens)s::uuid[]) AS given (id, token)
    JOIN durable_workflow_status AS w ON w.id IN (given.id, {{stand_in_id given}}) AND w.cancelled_claim = given.token
), stopped AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    JOIN counted ON w.id = ANY(ARRAY[counted.row_id]) AND counted.token = w.cancelled_claim
    ORDER BY counted.row_id
    FOR NO KEY UPDATE OF w SKIP LOCKED
), {{stop_counting}}
SELECT counted.id, counted.token FROM counted WHERE counted.row_id NOT IN (SELECT stopped.id FROM stopped)
