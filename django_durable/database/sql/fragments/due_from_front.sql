-- The due runs of one rank that this worker may execute, in order, from the position in the row `front`.
FROM durable_workflow_status AS w
WHERE {{may_wake_here}} AND w.rank = front.rank AND (w.wake_at, w.claim_seq) >= (front.wake_at, front.claim_seq)
    AND w.wake_at <= statement_timestamp() AND {{allowed_version}} AND {{is_not_paused}}
ORDER BY w.wake_at, w.claim_seq
