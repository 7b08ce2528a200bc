-- The next `buckets` rate buckets after `after`, as a recursive query with one seek for each.
walk AS (
    (
        SELECT s.bucket, 1 AS step
        FROM durable_rate_start AS s
        WHERE s.bucket > %(after)s
        ORDER BY s.bucket
        LIMIT 1
    )
    UNION ALL
    SELECT next.bucket, walk.step + 1
    FROM walk
    CROSS JOIN LATERAL (
        SELECT s.bucket FROM durable_rate_start AS s WHERE s.bucket > walk.bucket ORDER BY s.bucket LIMIT 1
    ) AS next
    WHERE walk.step < %(buckets)s
)
