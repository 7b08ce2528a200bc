-- Lock the limits of the planned keys. A key that another transaction has locked is left to the next claim.
-- A key under a pattern has no row, so it gets an advisory lock. Keys with a row then get one too, because a peer may
-- have locked the key before the row was created.
--   indexes    durable_limit_pkey, durable_limit_patterns
--   planner    ignores sorts, long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED; if there are patterns, the keys' advisory locks, without waiting
--   returns    the locked keys as an array, and whether that is all of them, which update_claimed_planned reads too
WITH idle_timeout AS MATERIALIZED (
    SELECT {{idle_timeout}}
), locked_rows AS MATERIALIZED (
    SELECT l.key
    FROM durable_limit AS l
    WHERE l.key = ANY(string_to_array(%(keys)s, E'\x1f')) AND EXISTS (SELECT FROM idle_timeout)
    FOR NO KEY UPDATE SKIP LOCKED
)
SELECT coalesce(array_agg(given.key), '{}'),
    set_config('durable.limits_locked', (count(*) = cardinality(string_to_array(%(keys)s, E'\x1f')))::text, true)
FROM unnest(string_to_array(%(keys)s, E'\x1f')) AS given (key)
WHERE CASE
    WHEN NOT {{any_patterns}} THEN given.key IN (SELECT locked_rows.key FROM locked_rows)
    WHEN given.key IN (SELECT locked_rows.key FROM locked_rows)
        OR (SELECT l.key FROM durable_limit AS l WHERE l.key = given.key) IS NULL
        THEN pg_try_advisory_xact_lock({{advisory_lock_of_key given.key}})
END
