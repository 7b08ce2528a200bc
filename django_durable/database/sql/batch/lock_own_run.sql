-- Begin a batch of one run inside a longer transaction. This does what lock_writers does, but waits for the lock.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey
--   planner    long-lived
--   locks      FOR NO KEY UPDATE; a shared advisory lock, which nobody waits for
--   returns    the same as lock_writers
WITH checked AS MATERIALIZED (SELECT {{lost_commits}} AS lost),
writers AS MATERIALIZED (
    SELECT %(id)s::text AS id, owned.*, checked.lost <> '{}' AS is_lost, owned.is_locked IS NULL AS is_superseded
    FROM checked
    LEFT JOIN LATERAL (
        -- The reference to `checked` makes the check come before the lock.
        SELECT checked.lost IS NOT NULL AS is_locked, w.executor_id
        FROM durable_workflow_status AS w
        WHERE w.id = %(id)s::text AND w.claim_token = %(token)s
        FOR NO KEY UPDATE
    ) AS owned ON true
), {{begin_batch}}
