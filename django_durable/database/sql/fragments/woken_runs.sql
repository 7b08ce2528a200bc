-- The suspended runs of the queue in the argument that are due. Each part reads one index, the longest due first.
(
    SELECT w.id, w.name, w.rank, w.wake_at FROM durable_workflow_status AS w
    WHERE w.queue = {{}} AND {{has_woken}} AND w.claim_seq IS NOT NULL
    ORDER BY w.wake_at
) UNION ALL (
    SELECT w.id, w.name, w.rank, w.wake_at FROM durable_workflow_status AS w
    WHERE w.queue = {{}} AND {{has_woken}} AND w.claim_seq IS NULL
    ORDER BY w.wake_at
)
