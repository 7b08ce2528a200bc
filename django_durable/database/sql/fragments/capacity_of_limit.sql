-- How many more runs the limit `l` lets start. Every claim applies this rule to limit keys.
-- A key has no capacity while it is on hold, or while steps wait for its rate, which new runs would starve.
-- The count of runs in flight begins at the claim number `l.oldest`, and the search for waiters at `oldest_waiters`.
-- Send this with sorts forbidden, so that the ORDER BY selects the index of runs in flight. If the statistics show an
-- empty table, PostgreSQL would otherwise choose durable_limit_key, and read the key's whole backlog.
-- The window is converted to seconds, because the length of a day depends on the session's time zone.
SELECT
    least(l.max_running - running.count, l.max_starts - starts.count, CASE
        WHEN {{is_on_hold l.key}} OR l.max_starts IS NOT NULL AND (
            SELECT true
            FROM durable_rate_waiter AS t
            WHERE t.key = ANY(ARRAY[l.key]) AND t.id >= coalesce((%(oldest_waiters)s::jsonb ->> l.key)::bigint, 0)
                AND {{waiter_is_live}}
            ORDER BY t.key, t.id
            LIMIT 1
        ) THEN 0
    END) AS free,
    l.max_starts IS NOT NULL AS counts_starts, l.max_running IS NOT NULL AS counts_runs, running.first
FROM (
    SELECT count(*) AS count, min(w.claim_seq) AS first
    FROM (
        SELECT w.claim_seq
        FROM durable_workflow_status AS w
        WHERE l.max_running IS NOT NULL AND w.limit_key IS NOT NULL AND w.claim_seq IS NOT NULL
            AND w.limit_key = l.key AND w.claim_seq >= l.oldest
        ORDER BY w.claim_seq
    ) AS w
) AS running, (
    SELECT count(*) AS count
    FROM durable_rate_start AS s
    WHERE l.max_starts IS NOT NULL
        AND s.bucket = E'limit\x1f' || l.key
        AND s.started_at > statement_timestamp() - make_interval(secs => extract(epoch FROM l.window)::float8)
) AS starts
