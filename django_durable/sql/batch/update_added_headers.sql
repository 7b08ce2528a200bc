-- Add headers to a run. Its `min_format` is never lowered.
--   rides on   durable_workflow_status_pkey
--   locks      nothing new
--   returns    nothing
WITH {{own_run}}
UPDATE durable_workflow_status AS w
SET headers = w.headers || CASE
    WHEN w.headers -> 'min_format' > %(headers)s::jsonb -> 'min_format' THEN %(headers)s::jsonb - 'min_format'
    ELSE %(headers)s::jsonb
END
FROM owned WHERE w.id = owned.id
