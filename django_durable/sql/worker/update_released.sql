-- Return claimed runs to their old queue positions, each guarded by its claim token.
-- For a run without checkpoints this undoes the claim, so its expiry time still applies.
--   rides on   durable_workflow_status_pkey, durable_step_output_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED in id order
--   returns    the ids of the returned runs; no row if the run was superseded or is locked
WITH given AS (
    SELECT * FROM unnest(%(ids)s::text[], %(tokens)s::uuid[]) AS given (id, token)
), place AS MATERIALIZED (
    SELECT w.id, w.seq
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
    ORDER BY w.id
    FOR NO KEY UPDATE SKIP LOCKED
)
UPDATE durable_workflow_status AS w
SET {{enqueued_columns}}, started_at = NULL, claim_seq = NULL, claims = greatest(w.claims - 1, 0),
    {{unclaimed_columns}}, {{restored_if_unstarted}},
    expires_at = CASE
        WHEN NOT EXISTS (SELECT FROM durable_step_output AS s WHERE s.workflow_id = w.id) THEN w.expires_at
    END
FROM place JOIN given USING (id)
WHERE w.id = place.id AND w.claim_token = given.token
RETURNING w.id
