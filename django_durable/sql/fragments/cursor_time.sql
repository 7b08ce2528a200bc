-- The time at which a read of timers starts. The argument names the parameter with its lookback. See TimerCursors.
coalesce(statement_timestamp() - make_interval(secs => %({{}})s::float8), '-infinity')
