-- The columns to clear when a run leaves the queue. Only workers of older releases set `arrival`.
line = NULL, group_line = NULL, enqueued_xid = NULL, arrival = NULL, updated_at = clock_timestamp()
