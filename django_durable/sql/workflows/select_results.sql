-- Read the status of runs. Their outputs and errors are included only if none of them is still active.
--   rides on   durable_workflow_status_pkey
--   locks      nothing
--   returns    id, status, output, error, serialization and parent of those that exist, in order of completion
WITH found AS MATERIALIZED (
    SELECT w.id, w.status, w.output, w.error, w.serialization, w.parent_id, w.completed_at
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
)
SELECT found.id, found.status, CASE WHEN every.has_ended THEN found.output END,
    CASE WHEN every.has_ended THEN found.error END, found.serialization, found.parent_id
FROM found, (SELECT NOT EXISTS (SELECT FROM found WHERE found.completed_at IS NULL)) AS every (has_ended)
ORDER BY found.completed_at
