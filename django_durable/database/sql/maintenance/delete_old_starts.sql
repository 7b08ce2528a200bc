-- Delete the starts that have left their rate limit's window, for the next `buckets` buckets after `after`.
-- With the first buckets, also delete the holds that have ended, and the waiters that are a day overdue.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   indexes    durable_rate_window, to skip from bucket to bucket and read the old starts; then durable_rate_start_pkey
--   locks      FOR UPDATE SKIP LOCKED
--   returns    number of deleted starts, number of buckets checked, the last bucket or null
WITH RECURSIVE {{bucket_walk}}, patterns AS MATERIALIZED (
    SELECT l.key, l.window FROM durable_limit AS l WHERE l.pattern
), scanned AS MATERIALIZED (
    SELECT walk.bucket, statement_timestamp() - make_interval(
        secs => coalesce(extract(epoch FROM CASE of.kind
            WHEN 'limit' THEN coalesce(l.window, (
                SELECT max(p.window) FROM patterns AS p WHERE starts_with(of.name, left(p.key, -1))
            ))
            WHEN 'queue' THEN greatest({{queue_periods}})
            ELSE greatest({{partition_periods}})
        END), 0)::float8,
        mins => 1
    ) AS since
    FROM walk
    CROSS JOIN LATERAL (
        SELECT split_part(walk.bucket, E'\x1f', 1) AS kind, split_part(walk.bucket, E'\x1f', 2) AS name
    ) AS of
    LEFT JOIN durable_limit AS l ON of.kind = 'limit' AND l.key = of.name
    LEFT JOIN durable_queue AS q ON of.kind IN ('queue', 'partition') AND q.name = of.name
), outdated AS MATERIALIZED (
    SELECT old.id
    FROM scanned
    CROSS JOIN LATERAL (
        SELECT s.id
        FROM durable_rate_start AS s
        WHERE s.bucket = scanned.bucket AND s.started_at < scanned.since
        LIMIT %(batch)s
        FOR UPDATE SKIP LOCKED
    ) AS old
    LIMIT %(batch)s
), gone AS (
    DELETE FROM durable_rate_start AS s WHERE s.id = ANY(ARRAY(SELECT outdated.id FROM outdated)) RETURNING s.id
), holds AS (
    DELETE FROM durable_limit_hold AS h
    WHERE h.ctid = ANY(ARRAY(
        SELECT old.ctid FROM durable_limit_hold AS old
        WHERE %(after)s = '' AND old.until < statement_timestamp()
        FOR UPDATE SKIP LOCKED
    ))
), waiters AS (
    DELETE FROM durable_rate_waiter AS t
    WHERE t.ctid = ANY(ARRAY(
        SELECT old.ctid FROM durable_rate_waiter AS old
        WHERE %(after)s = '' AND old.due_at < statement_timestamp() - interval '24 hours'
        FOR UPDATE SKIP LOCKED
    ))
)
SELECT (SELECT count(*) FROM gone), count(*), max(scanned.bucket) FROM scanned
