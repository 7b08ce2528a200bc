-- False if the queued run `w` waits for an open transaction that has enqueued it again (lock_unstarted_run).
-- The claim's own lock would not notice that transaction's FOR KEY SHARE. Senders of messages take the same lock, but
-- must not hold the run back, so the advisory lock tells them apart. A row that was never locked has no xmax.
CASE
    WHEN w.xmax = '0' THEN true
    WHEN pg_try_advisory_xact_lock({{advisory_lock_of_run w.id}}) THEN true
    ELSE (SELECT true FROM durable_workflow_status AS locked WHERE locked.id = w.id FOR UPDATE SKIP LOCKED) IS NOT NULL
END
