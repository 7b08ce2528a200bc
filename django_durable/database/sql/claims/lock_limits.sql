-- Lock the limits of the keys whose runs a claim intends to take, so that no other claim can use the same capacity.
-- This never waits: a key that another transaction has locked is left to the next claim.
-- A key is normally locked through its row in durable_limit. A key whose limit comes from a pattern, such as
-- "customer:*", has no row, so it gets an advisory lock. While any pattern exists, keys with a row need both locks,
-- because another claim may have taken the advisory lock before the row was created.
--   indexes    durable_limit_pkey, durable_limit_patterns
--   planner    ignores sorts, long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED; if there are patterns, the keys' advisory locks, without waiting
--   returns    the locked keys as an array, and whether that is all of them, which select_plan_fits reads too
--
-- Parameters:
--   keys  the limit keys, joined by the control character \x1f, which no key can contain
WITH idle_timeout AS MATERIALIZED (
    -- Make PostgreSQL end the transaction, and so release these locks, if the worker freezes.
    SELECT {{idle_timeout}}
), locked_rows AS MATERIALIZED (
    -- Lock the keys that have a row. The EXISTS is always true. It is there because PostgreSQL would not evaluate
    -- `idle_timeout` if nothing read it.
    SELECT l.key
    FROM durable_limit AS l
    WHERE l.key = ANY(string_to_array(%(keys)s, E'\x1f')) AND EXISTS (SELECT FROM idle_timeout)
    FOR NO KEY UPDATE SKIP LOCKED
)
SELECT coalesce(array_agg(given.key), '{}'),
    -- select_plan_fits follows in the same round trip, and rejects the plan unless this is 'true'.
    set_config('durable.limits_locked', (count(*) = cardinality(string_to_array(%(keys)s, E'\x1f')))::text, true)
FROM unnest(string_to_array(%(keys)s, E'\x1f')) AS given (key)
WHERE CASE
    -- Without patterns, the row lock is enough.
    WHEN NOT {{any_patterns}} THEN given.key IN (SELECT locked_rows.key FROM locked_rows)
    -- Otherwise, try the advisory lock if the key's row was locked above, or if it has no row. If another transaction
    -- has locked the row, the CASE is null and the key is left out.
    WHEN given.key IN (SELECT locked_rows.key FROM locked_rows)
        OR (SELECT l.key FROM durable_limit AS l WHERE l.key = given.key) IS NULL
        THEN pg_try_advisory_xact_lock({{advisory_lock_of_key given.key}})
END
