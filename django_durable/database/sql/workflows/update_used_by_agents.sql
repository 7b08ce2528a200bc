-- Save the usage of a run's agents in its `usage` attribute, and keep its other attributes.
--   indexes    durable_workflow_status_pkey
--   locks      the run's row
--   returns    nothing
UPDATE durable_workflow_status AS w
SET attributes = w.attributes || jsonb_build_object('usage', %(usage)s::jsonb), updated_at = clock_timestamp()
WHERE w.id = %(id)s AND w.claim_token = %(token)s
