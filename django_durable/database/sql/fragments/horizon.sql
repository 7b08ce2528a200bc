-- The time at which a search for the next timer ends. See TimerCursors.
coalesce(statement_timestamp() + make_interval(secs => %(horizon)s::float8), 'infinity')
