-- The earliest time that a query for due timers looks at. See TimerCursors.
-- The argument names the parameter that says how many seconds to look back.
coalesce(statement_timestamp() - make_interval(secs => %({{}})s::float8), '-infinity')
