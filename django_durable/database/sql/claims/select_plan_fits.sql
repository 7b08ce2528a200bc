-- Check that lock_limits has just locked all `keys`, that each has capacity for its `wanted` runs, and that none has
-- gained or lost a rate limit. This statement began after those locks were taken, so its count is exact.
-- It isn't part of update_claimed_planned, where PostgreSQL would set up its plan even for a claim without keys.
--   indexes    durable_limit_pkey, durable_limit_in_flight, durable_rate_window, durable_limit_patterns,
--              durable_limit_hold_pkey, durable_rate_waiter_line
--   planner    no sorts, long-lived
--   locks      nothing
--   returns    whether the plan fits, which update_claimed_planned reads too
SELECT set_config('durable.plan_fits', (current_setting('durable.limits_locked', true) = 'true' AND NOT EXISTS (
    SELECT FROM (
        SELECT given.*, l.max_running, l.max_starts, l.window
        FROM unnest(
            string_to_array(%(keys)s, E'\x1f'), string_to_array(%(oldest)s, E'\x1f')::bigint[],
            %(wanted)s::int[], %(counts_starts)s::boolean[]
        ) AS given (key, oldest, wanted, counts_starts)
        LEFT JOIN LATERAL ({{limit_of_key given.key}}) AS l ON true
    ) AS l
    CROSS JOIN LATERAL ({{capacity_of_limit}}) AS capacity
    WHERE capacity.free < l.wanted OR capacity.counts_starts <> l.counts_starts
))::text, true)
