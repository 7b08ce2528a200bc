-- Read the limits of the given keys with their current usage, or of all keys if `keys` is null.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   rides on   durable_limit_pkey, durable_limit_in_flight, durable_rate_window; the count of queued runs reads all of
--              durable_line, or the table if most runs are queued
--   locks      nothing; the counts are for display, and a claim must not rely on them
--   returns    key, max_running, runs in flight, max_starts, window, starts in the window, queued runs
SELECT l.key, l.max_running, running.count, l.max_starts, l.window, starts.count, coalesce(waiting.count, 0)
FROM durable_limit AS l
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM durable_workflow_status AS w
    WHERE w.limit_key IS NOT NULL AND w.claim_seq IS NOT NULL AND w.limit_key = l.key
) AS running
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM durable_rate_start AS s
    WHERE s.bucket = E'limit\x1f' || l.key
        AND s.started_at > statement_timestamp() - make_interval(secs => extract(epoch FROM l.window)::float8)
) AS starts
LEFT JOIN (
    SELECT w.limit_key AS key, count(*) AS count
    FROM durable_workflow_status AS w
    WHERE w.line IS NOT NULL AND w.limit_key IS NOT NULL
    GROUP BY w.limit_key
) AS waiting ON waiting.key = l.key
WHERE %(keys)s::text[] IS NULL OR l.key = ANY(%(keys)s::text[])
ORDER BY l.key
