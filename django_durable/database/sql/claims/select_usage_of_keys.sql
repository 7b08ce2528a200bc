-- Count the runs in flight of each given limit key, and its starts in the last `seconds`, for display.
--   indexes    durable_limit_in_flight, durable_rate_window
--   planner    no sorts
--   locks      nothing
--   returns    key, runs, starts
SELECT given.key, (
    SELECT count(*) FROM (
        SELECT FROM durable_workflow_status AS w
        WHERE w.limit_key IS NOT NULL AND w.claim_seq IS NOT NULL AND w.limit_key = given.key
        ORDER BY w.claim_seq -- chooses the index, as in capacity_of_limit
    ) AS running
), (
    SELECT count(*) FROM durable_rate_start AS s
    WHERE s.bucket = E'limit\x1f' || given.key
        AND s.started_at > statement_timestamp() - make_interval(secs => given.seconds)
)
FROM unnest(%(keys)s::text[], %(seconds)s::float8[]) AS given (key, seconds)
