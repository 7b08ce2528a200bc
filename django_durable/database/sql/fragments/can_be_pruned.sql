-- Whether the run `w` finished more than `age` ago, but not before `after`, and nothing needs it any more.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
w.completed_at >= coalesce(%(after)s::timestamptz, '-infinity')
    AND w.completed_at < statement_timestamp() - make_interval(secs => extract(epoch FROM %(age)s::interval)::float8)
    AND {{is_not_needed}}
