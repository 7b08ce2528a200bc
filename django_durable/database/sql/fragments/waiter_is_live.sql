-- True if later calls leave capacity for the waiter `t`: its run has not ended, and it is not long overdue.
-- An overdue waiter keeps its position, but does not block others, because its queue may be paused.
{{waiter_is_timely}} AND {{waiter_may_return}}
