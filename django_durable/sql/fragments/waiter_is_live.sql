-- True if later calls leave capacity for the waiter `t`: its run has not ended, and it is at most 5 seconds overdue.
-- An overdue waiter keeps its position, but does not block others, because its queue may be paused.
t.due_at > statement_timestamp() - interval '5 seconds' AND {{waiter_may_return}}
