-- Keep a queued or delayed run from starting until this transaction ends. See the fragment awaits_no_commit.
-- The locks are the weakest there are, so that callers who enqueue the same run can go on to change it.
--   indexes    durable_workflow_status_pkey
--   locks      a shared advisory lock, then the row FOR KEY SHARE; neither for an overdue run, unless `even_if_overdue`
--   returns    whether the run is locked; nothing if it has started
SELECT CASE
    WHEN greatest(run.updated_at, run.delay_until) > statement_timestamp() - interval '5 seconds' OR %(even_if_overdue)s
        THEN (
            SELECT true
            FROM durable_workflow_status AS w, pg_advisory_xact_lock_shared({{advisory_lock_of_run run.id}})
            WHERE w.id = run.id
            FOR KEY SHARE OF w
        )
END IS TRUE
FROM durable_workflow_status AS run
WHERE run.id = %(id)s AND run.status || '' IN ('DELAYED', 'ENQUEUED')
