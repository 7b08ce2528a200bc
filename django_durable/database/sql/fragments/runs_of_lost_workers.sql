-- The runs that still belong to a lost worker, although a live worker has had `grace` seconds to recover them.
-- A run whose worker is not registered counts as lost since its last change.
SELECT w.id
FROM durable_workflow_status AS w
LEFT JOIN durable_executor AS e ON e.id = w.executor_id
WHERE w.executor_id IS NOT NULL
    AND coalesce(e.lease_expires_at, w.updated_at) < statement_timestamp() - make_interval(secs => %(grace)s::float8)
    AND EXISTS (
        SELECT FROM durable_executor AS live
        WHERE live.is_worker AND live.lease_expires_at > statement_timestamp()
            AND live.started_at < statement_timestamp() - make_interval(secs => %(grace)s::float8)
    )
