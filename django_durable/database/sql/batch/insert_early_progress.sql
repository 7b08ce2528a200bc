-- Show the progress of a run that another transaction has locked, usually the one of the run's own step.
-- Only insert_event keeps the value in the history and wakes other runs, so it must follow once the lock is gone.
-- This never waits. It does nothing while another transaction is writing the event, or is deleting the run.
--   indexes    durable_workflow_status_pkey, durable_event_pkey
--   locks      with SKIP LOCKED: the run FOR KEY SHARE, and the event; an advisory lock, if it is free
--   returns    nothing
INSERT INTO durable_event AS e (workflow_id, key, value, serialization, updated_at)
SELECT %(id)s::text, %(key)s::text, %(value)s::text, %(record_serialization)s::text, clock_timestamp()
WHERE (
    SELECT true FROM durable_workflow_status AS w WHERE w.id = %(id)s::text AND w.claim_token = %(token)s
    FOR KEY SHARE SKIP LOCKED
) AND pg_try_advisory_xact_lock({{advisory_lock_of_progress}}) AND (
    NOT EXISTS (SELECT FROM durable_event AS old WHERE old.workflow_id = %(id)s::text AND old.key = %(key)s::text)
    OR (
        SELECT true FROM durable_event AS old
        WHERE old.workflow_id = %(id)s::text AND old.key = %(key)s::text AND old.value <> %(value)s::text
        FOR NO KEY UPDATE SKIP LOCKED
    )
)
ON CONFLICT (workflow_id, key) DO UPDATE
    SET value = excluded.value, serialization = excluded.serialization, updated_at = excluded.updated_at
