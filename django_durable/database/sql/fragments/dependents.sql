-- The runs `w` that the run `keeper` may keep from being pruned: its children, and the run that it follows.
LATERAL (
    SELECT * FROM durable_workflow_status AS w WHERE w.parent_id = keeper.id AND keeper.status <> 'SUCCESS'
    UNION ALL
    SELECT * FROM durable_workflow_status AS w WHERE w.id = keeper.headers ->> 'follows' AND keeper.status <> 'SUCCESS'
    OFFSET 0
) AS w
