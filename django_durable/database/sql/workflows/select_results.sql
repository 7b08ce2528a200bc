-- Read the status of runs. Their outputs and errors are included only if none of them is still active, and together
-- they have at most `most` bytes.
--   indexes    durable_workflow_status_pkey
--   planner    ignores sorts, long-lived
--   locks      nothing
--   returns    the fields of RunResult for those that exist, in order of completion
WITH found AS MATERIALIZED (
    SELECT w.id, w.status, w.output, w.error, w.serialization, w.parent_id, w.completed_at,
        coalesce(octet_length(w.output), 0) + coalesce(octet_length(w.error), 0) AS size
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
)
SELECT found.id, found.status, CASE WHEN every.is_read THEN found.output END,
    CASE WHEN every.is_read THEN found.error END, found.serialization, found.parent_id, found.size
FROM found, (
    SELECT count(found.completed_at) = count(*) AND sum(found.size) <= %(most)s::float8 FROM found
) AS every (is_read)
ORDER BY found.completed_at
