-- The limit keys that have a rate limit, each with its starts per period.
SELECT l.key, l.max_starts AS starts, l.window AS period FROM durable_limit AS l WHERE l.max_starts IS NOT NULL
