-- List the limit keys that are at their limit. One query is cheaper than finding them one by one.
-- It checks the first `most` limits by key.
--   indexes    durable_limit_pkey, durable_limit_in_flight (from the oldest run in flight), durable_rate_window,
--              durable_limit_hold_pkey, durable_rate_waiter_line
--   planner    no sorts
--   locks      nothing; a key that gains capacity meanwhile is left to the next claim
--   returns    two joined strings: the keys, and the lowest claim number in flight of each, unless that is still its
--              `oldest`; nulls if no key is full
SELECT string_agg(l.key, E'\x1f'), string_agg(coalesce(nullif(capacity.first, l.oldest)::text, ''), E'\x1f')
FROM (
    SELECT l.*, coalesce(known.oldest, 0) AS oldest
    FROM (SELECT * FROM durable_limit AS l ORDER BY l.key LIMIT %(most)s) AS l
    LEFT JOIN unnest(string_to_array(%(keys)s, E'\x1f'), string_to_array(%(oldest)s, E'\x1f')::bigint[])
        AS known (key, oldest) ON known.key = l.key
) AS l
CROSS JOIN LATERAL ({{capacity_of_limit}}) AS capacity
WHERE capacity.free <= 0
