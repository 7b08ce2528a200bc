-- Find the most runs in flight, and the most starts in its rate period, that any key has under each of these `patterns`.
-- Each key is checked in order of its usage, so that the first one under the pattern ends the search. It is for display.
--   indexes    durable_limit_in_flight, index only, all of it; durable_rate_window, all of it for each pattern with a rate;
--              durable_limit_pkey, durable_limit_patterns
--   locks      nothing
--   returns    pattern, runs, starts
WITH in_flight AS MATERIALIZED (
    SELECT w.limit_key AS key, count(*) AS runs
    FROM durable_workflow_status AS w
    WHERE w.limit_key IS NOT NULL AND w.claim_seq IS NOT NULL
    GROUP BY w.limit_key
    ORDER BY runs DESC
), patterns AS MATERIALIZED (
    SELECT l.key, l.window, left(l.key, -1) AS prefix, ARRAY(
        SELECT left(other.key, -1) FROM durable_limit AS other WHERE other.pattern AND length(other.key) > length(l.key)
    ) AS longer_prefixes
    FROM durable_limit AS l
    WHERE l.key = ANY(%(patterns)s::text[])
)
SELECT p.key, coalesce(most_runs.runs, 0), coalesce(most_starts.starts, 0)
FROM patterns AS p
LEFT JOIN LATERAL (SELECT used.runs FROM in_flight AS used WHERE {{is_under_pattern}} LIMIT 1) AS most_runs ON true
LEFT JOIN LATERAL (
    SELECT used.starts
    FROM (
        SELECT split_part(s.bucket, E'\x1f', 2) AS key, count(*) AS starts
        FROM durable_rate_start AS s
        WHERE p.window IS NOT NULL AND starts_with(s.bucket, E'limit\x1f' || p.prefix)
            AND s.started_at > statement_timestamp() - make_interval(secs => extract(epoch FROM p.window)::float8)
        GROUP BY s.bucket
        ORDER BY starts DESC
        OFFSET 0
    ) AS used
    WHERE {{is_under_pattern}}
    LIMIT 1
) AS most_starts ON true
