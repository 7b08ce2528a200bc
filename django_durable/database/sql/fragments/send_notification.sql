-- Notify the workers of the subject `notify`, send the empty payload that wakes those of older releases, and say in
-- `call` which workers answer. The value is true. See database/notifications.py.
num_nonnulls(
    pg_notify('durable_line', %(notify)s::text), pg_notify('durable_line', ''), pg_notify('durable_line', %(call)s::text)
) > 0
