-- Whether run `w` waits for other code. This is the condition of the index durable_stopped.
-- A worker of 0.12.0 leaves the mark on a run that has got further, so a suspended run counts only while it is due.
w.error LIKE '%%"beside":{"stopped":%%' AND w.status IN ('DELAYED', 'ENQUEUED', 'WAITING')
    AND (w.status <> 'WAITING' OR w.wake_at <= statement_timestamp())
