-- Compute how many more runs each of the given limit keys may start.
--   indexes    durable_limit_pkey, durable_limit_in_flight (from the oldest run in flight), durable_rate_window,
--              durable_limit_patterns, durable_limit_hold_pkey, durable_rate_waiter_line
--   planner    no sorts, long-lived
--   locks      nothing; exact only for keys that the transaction has locked
--   returns    key, free capacity, whether it counts starts, whether it counts runs, lowest claim number in flight
SELECT l.key, capacity.free, capacity.counts_starts, capacity.counts_runs, capacity.first
FROM (
    SELECT given.key, given.oldest, l.max_running, l.max_starts, l.window
    FROM unnest(string_to_array(%(keys)s, E'\x1f'), string_to_array(%(oldest)s, E'\x1f')::bigint[]) AS given (key, oldest)
    LEFT JOIN LATERAL ({{limit_of_key given.key}}) AS l ON true
    WHERE l.key IS NOT NULL OR {{is_on_hold given.key}}
) AS l
CROSS JOIN LATERAL ({{capacity_of_limit}}) AS capacity
