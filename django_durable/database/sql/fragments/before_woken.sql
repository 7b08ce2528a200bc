-- True if the queued run `w` has a higher priority than the due runs that update_claimed_woken has just left, if any.
w.rank < coalesce(
    CASE WHEN %(slots)s::int IS NULL THEN nullif(current_setting('durable.before_woken', true), '')::int END, 32768
)
