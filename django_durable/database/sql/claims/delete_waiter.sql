-- Remove a step from the waiters, because it may start.
--   indexes    durable_rate_waiter_call
--   locks      the waiter
--   returns    nothing
DELETE FROM durable_rate_waiter AS t WHERE t.call = %(call)s
