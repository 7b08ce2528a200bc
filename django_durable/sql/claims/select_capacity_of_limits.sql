-- Compute how many more runs each of the given limit keys may start.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   rides on   durable_limit_pkey, durable_limit_in_flight (from the oldest run in flight), durable_rate_window
--   locks      nothing; exact only for keys whose limit row the transaction has locked
--   returns    key, free capacity, whether it has max_starts, whether it has max_running, lowest claim number in flight
SELECT
    l.key, least(l.max_running - running.count, l.max_starts - starts.count) AS capacity, l.max_starts IS NOT NULL,
    l.max_running IS NOT NULL, running.first
FROM unnest(string_to_array(%(keys)s, E'\x1f'), string_to_array(%(oldest)s, E'\x1f')::bigint[]) AS given (key, oldest)
JOIN durable_limit AS l ON l.key = given.key
CROSS JOIN LATERAL (
    SELECT count(*) AS count, min(w.claim_seq) AS first
    FROM durable_workflow_status AS w
    WHERE l.max_running IS NOT NULL AND w.limit_key IS NOT NULL AND w.claim_seq IS NOT NULL
        AND w.limit_key = l.key AND w.claim_seq >= given.oldest
) AS running
CROSS JOIN LATERAL (
    {{recent_starts}}
) AS starts
