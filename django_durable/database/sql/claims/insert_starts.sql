-- Record one start in each of the given rate limit buckets.
--   indexes    none
--   locks      the new rows
--   returns    nothing
INSERT INTO durable_rate_start (bucket, started_at)
SELECT started.bucket, clock_timestamp() FROM unnest(%(buckets)s::text[]) AS started (bucket)
