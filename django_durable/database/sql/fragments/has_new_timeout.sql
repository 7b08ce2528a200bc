-- Whether run `w` has timed out, and its descendants have yet to be cancelled. See the index durable_new_timeouts.
w.status = 'CANCELLED' AND w.deadline <= w.completed_at AND w.rules IS NOT NULL
    AND (w.cancelled_at IS NULL OR w.cancelled_at < w.deadline)
