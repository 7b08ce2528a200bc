-- Read the claim tokens of runs, to distinguish superseded runs from runs that are only locked elsewhere.
--   indexes    durable_workflow_status_pkey
--   locks      nothing
--   returns    id, claim_token of those that exist
SELECT w.id, w.claim_token
FROM durable_workflow_status AS w
WHERE w.id = ANY(%(ids)s::text[])
