-- Count the starts of the given rate limit buckets within their sliding window.
-- A step that waits for a bucket counts as a start, so that new runs leave one for it.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   indexes    durable_rate_window, durable_rate_waiter_line, durable_workflow_status_pkey
--   planner    long-lived
--   locks      nothing; exact only if the transaction has locked the row that defines the bucket's limit
--   returns    bucket, starts
SELECT given.bucket, starts.count + (
    SELECT count(*)
    FROM (SELECT FROM durable_rate_waiter AS t WHERE t.key = given.bucket AND {{waiter_is_live}} LIMIT 100) AS waiters
)
FROM unnest(%(buckets)s::text[]) AS given (bucket)
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM durable_rate_start AS s
    WHERE s.bucket = given.bucket
        AND s.started_at > statement_timestamp() - make_interval(secs => extract(epoch FROM %(period)s::interval)::float8)
) AS starts
