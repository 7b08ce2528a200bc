-- Find the most runs in flight, and the most starts in its rate period, that any key has under each pattern, for display.
-- It matches keys as limit_of_key does. But it tries each length of a prefix instead of each pattern, and makes no index
-- lookup for each key.
--   indexes    durable_limit_in_flight, durable_rate_window, durable_limit_patterns; it reads all of them, and all limits
--   locks      nothing
--   returns    pattern, runs, starts; no row for a pattern that isn't in use
WITH limits AS MATERIALIZED (
    SELECT jsonb_object_agg(left(l.key, -1), extract(epoch FROM l.window)) AS seconds_by_prefix,
        array_agg(DISTINCT length(l.key) - 1 ORDER BY length(l.key) - 1 DESC) AS lengths
    FROM durable_limit AS l
    WHERE l.pattern
), used AS (
    SELECT w.limit_key AS key, count(*) AS runs, NULL::timestamptz[] AS starts
    FROM durable_workflow_status AS w
    WHERE w.limit_key IS NOT NULL AND w.claim_seq IS NOT NULL
    GROUP BY w.limit_key
    UNION ALL
    SELECT split_part(s.bucket, E'\x1f', 2), 0, array_agg(s.started_at)
    FROM durable_rate_start AS s
    WHERE starts_with(s.bucket, E'limit\x1f')
    GROUP BY s.bucket
)
SELECT longest.prefix || '*', max(used.runs), max(CASE WHEN used.starts IS NULL THEN 0 ELSE (
    SELECT count(*)
    FROM unnest(used.starts) AS started_at
    WHERE started_at > statement_timestamp() - make_interval(secs => (limits.seconds_by_prefix ->> longest.prefix)::float8)
) END)
FROM limits
CROSS JOIN used
CROSS JOIN LATERAL (
    SELECT left(used.key, tried.length) AS prefix
    FROM (SELECT unnest(limits.lengths) AS length) AS tried
    WHERE limits.seconds_by_prefix ? left(used.key, tried.length)
    LIMIT 1
) AS longest
WHERE NOT (SELECT coalesce(jsonb_object_agg(own.key, true), '{}') FROM durable_limit AS own WHERE NOT own.pattern) ? used.key
GROUP BY longest.prefix
