-- The time that identifies the cancel or the timeout of run `w`. The descendants that it stops get it as `cancelled_at`.
CASE WHEN w.status = 'CANCELLED' AND w.deadline <= w.completed_at THEN w.deadline ELSE coalesce(w.cancelled_at, w.completed_at) END
