-- Record the starts of planned runs in their rate limit buckets, for those runs that the claim has taken.
--   indexes    durable_workflow_status_pkey
--   planner    ignores sorts, long-lived
--   locks      the new rows
--   returns    nothing
INSERT INTO durable_rate_start (bucket, started_at)
SELECT started.bucket, clock_timestamp()
FROM unnest(%(ids)s::text[], %(buckets)s::text[]) AS started (id, bucket)
WHERE (SELECT w.claim_token FROM durable_workflow_status AS w WHERE w.id = started.id) = %(token)s
