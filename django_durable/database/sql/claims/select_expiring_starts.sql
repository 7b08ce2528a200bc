-- Read the starts that must leave the window before a rate of `most` starts allows `needed` more.
--   indexes    durable_rate_window, read backwards over at most `most` starts
--   locks      nothing
--   returns    the Unix time at which each leaves the window, latest first
SELECT extract(epoch FROM s.started_at)::float8 + %(seconds)s
FROM durable_rate_start AS s
WHERE s.bucket = %(bucket)s AND s.started_at > to_timestamp(%(now)s::float8 - %(seconds)s::float8)
ORDER BY s.started_at DESC
OFFSET %(most)s::int - %(needed)s::int
LIMIT %(needed)s
