-- For a reverse migration: detach runs from their executor if they have no claim token.
UPDATE durable_workflow_status SET executor_id = NULL, claim_seq = NULL WHERE executor_id IS NOT NULL AND claim_token IS NULL
