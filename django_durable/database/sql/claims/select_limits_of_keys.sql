-- Read the limit that applies to each of the given keys, and its hold.
--   indexes    durable_limit_pkey, durable_limit_patterns, durable_limit_hold_pkey, durable_queue_pkey
--   locks      nothing
--   returns    one row for each key, with the fields of models.limit.KeyLimit
SELECT given.key, l.key, l.max_running, l.max_starts, l.window,
    extract(epoch FROM h.until)::float8, extract(epoch FROM statement_timestamp())::float8
FROM unnest(%(keys)s::text[]) WITH ORDINALITY AS given (key, position)
LEFT JOIN LATERAL ({{limit_of_step}}) AS l ON true
LEFT JOIN durable_limit_hold AS h ON h.key = given.key AND h.until > statement_timestamp()
ORDER BY given.position
