-- Select the limit that a step obeys for `given.key`. Instead of a limit key, that may be the bucket of a queue or a
-- partition (see planner/limits.py), whose rate applies to the retries of its runs' steps.
SELECT own.key, own.max_running, own.max_starts, own.window
FROM ({{limit_of_key given.key}}) AS own
WHERE strpos(given.key, E'\x1f') = 0
UNION ALL
SELECT NULL, NULL, CASE WHEN given.key ^@ 'queue' THEN q.rate_limit ELSE q.partition_rate_limit END,
    CASE WHEN given.key ^@ 'queue' THEN q.rate_period ELSE q.partition_rate_period END
FROM durable_queue AS q
WHERE q.name = split_part(given.key, E'\x1f', 2)
