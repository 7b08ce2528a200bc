-- Wait until no other step or claim counts the starts of a key, and its hold is not being lifted.
-- Claims never wait for these locks.
--   indexes    durable_limit_pkey, durable_limit_hold_pkey
--   locks      the key's advisory lock, then its limit FOR NO KEY UPDATE and its hold FOR KEY SHARE, if it has such rows
--   returns    an unused value
WITH given AS MATERIALIZED (
    SELECT named.key, pg_advisory_xact_lock({{advisory_lock_of_key named.key}})
    FROM (SELECT %(key)s::text AS key) AS named
)
SELECT concat(
    (SELECT l.key FROM durable_limit AS l WHERE l.key = given.key FOR NO KEY UPDATE),
    (SELECT h.key FROM durable_limit_hold AS h WHERE h.key = given.key FOR KEY SHARE)
)
FROM given
