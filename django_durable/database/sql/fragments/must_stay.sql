-- Whether the finished run `w` must be kept, whichever other runs are deleted.
-- A quarantined run is kept if it has steps to undo.
-- An undo that has not succeeded is kept as long as its run, because only the undo shows that steps remain to be undone.
-- The run of a StartBackfill is kept unless it succeeded, because RequireBackfill passes if it is missing.
(
    w.executor_id IS NOT NULL
    OR w.headers ? 'undo' AND w.status = 'MAX_RECOVERY_ATTEMPTS_EXCEEDED'
    OR w.status <> 'SUCCESS' AND w.name = 'django_durable.undo' AND (
        SELECT true FROM durable_workflow_status AS undone
        WHERE undone.id = w.headers ->> 'follows' AND undone.headers -> 'follow_ups' ? w.id
    ) IS NOT NULL
    OR w.status <> 'SUCCESS' AND w.headers ? 'is_backfill'
)
