-- Compute the seconds until each exhausted rate limit allows another start.
-- A limit of N starts allows one when the Nth most recent start leaves its window. If a window was full `ago` seconds
-- ago and has capacity now, its result is 0 or less.
--   indexes    durable_limit_pkey, durable_limit_patterns; durable_rate_window, read backwards over N starts per limit
--   locks      nothing
--   returns    seconds, for each limit that was exhausted
WITH given AS MATERIALIZED (
    SELECT own.bucket, own.starts, own.seconds
    FROM unnest(%(buckets)s::text[], %(starts)s::int[], %(seconds)s::float8[]) AS own (bucket, starts, seconds)
    UNION ALL
    SELECT E'limit\x1f' || met.key, l.max_starts, extract(epoch FROM l.window)::float8
    FROM unnest(string_to_array(%(keys)s, E'\x1f')) AS met (key)
    JOIN LATERAL ({{limit_of_key met.key}}) AS l ON l.max_starts IS NOT NULL
)
SELECT given.seconds - extract(epoch FROM statement_timestamp() - last.started_at)::float8
FROM given
CROSS JOIN LATERAL (
    SELECT s.started_at
    FROM durable_rate_start AS s
    WHERE s.bucket = given.bucket AND s.started_at > statement_timestamp() - make_interval(secs => given.seconds + %(ago)s)
    ORDER BY s.started_at DESC
    OFFSET given.starts - 1
    LIMIT 1
) AS last
