-- Find the old runs that these runs, which are about to be pruned, may have kept.
--   indexes    durable_workflow_status_pkey, durable_children
--   locks      nothing
--   returns    their ids
SELECT w.id
FROM durable_workflow_status AS keeper, {{dependents}}
WHERE keeper.id = ANY(%(ids)s::text[]) AND {{matching_rule}} IS NOT NULL
