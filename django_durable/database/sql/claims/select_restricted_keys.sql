-- Select those of the given keys that have a rate limit or a hold, or for which the step `call` is still a waiter.
--   indexes    durable_limit_pkey, durable_limit_patterns, durable_limit_hold_pkey, durable_queue_pkey,
--              durable_rate_waiter_call
--   locks      nothing
--   returns    the keys
SELECT given.key
FROM unnest(%(keys)s::text[]) AS given (key)
LEFT JOIN LATERAL ({{limit_of_step}}) AS l ON true
WHERE l.max_starts IS NOT NULL
    OR (SELECT h.until FROM durable_limit_hold AS h WHERE h.key = given.key) > statement_timestamp()
    OR given.key = (SELECT t.key FROM durable_rate_waiter AS t WHERE t.call = %(call)s)
