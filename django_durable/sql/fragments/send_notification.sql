-- Notify the workers of the subject `notify`, and then send the empty payload that wakes those of older releases.
-- The value is true. See database/notifications.py.
num_nonnulls(pg_notify('durable_line', %(notify)s::text), pg_notify('durable_line', '')) > 0
