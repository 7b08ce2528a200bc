-- Count the starts of the limit `l` within its window, measured in seconds; 0 if it has no max_starts.
SELECT count(*) AS count
FROM durable_rate_start AS s
WHERE l.max_starts IS NOT NULL
    AND s.bucket = E'limit\x1f' || l.key
    AND s.started_at > statement_timestamp() - make_interval(secs => extract(epoch FROM l.window)::float8)
