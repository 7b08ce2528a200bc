-- Lock the runs that a command changes. Locking in id order lets concurrent commands wait without a deadlock.
chosen AS MATERIALIZED (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[])
    ORDER BY w.id
    FOR NO KEY UPDATE
)
