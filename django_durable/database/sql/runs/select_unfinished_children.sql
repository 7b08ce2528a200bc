-- Find all descendants of the given runs that have not ended, including those below a child that has ended.
--   indexes    durable_children
--   locks      nothing
--   returns    their ids
WITH RECURSIVE started AS (
    SELECT w.id, w.completed_at
    FROM durable_workflow_status AS w
    WHERE w.parent_id = ANY(%(ids)s::text[])
    UNION
    SELECT below.id, below.completed_at
    FROM started
    CROSS JOIN LATERAL (
        SELECT w.id, w.completed_at
        FROM durable_workflow_status AS w
        WHERE w.parent_id = started.id
        OFFSET 0
    ) AS below
)
SELECT started.id FROM started WHERE started.completed_at IS NULL
