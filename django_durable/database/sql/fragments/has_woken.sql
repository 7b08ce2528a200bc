-- True if `w` is a suspended run that is due. It has been part of its queue's backlog since its `wake_at`.
-- runs/stats has the same condition as a filter for the ORM.
w.status = 'WAITING' AND w.wake_at <= statement_timestamp()
