-- Wait until no other step or claim counts the starts of a key. Claims never wait for these locks.
--   rides on   durable_limit_pkey
--   locks      the key's advisory lock, then its limit FOR NO KEY UPDATE if it has a row
--   returns    an unused value
WITH given AS MATERIALIZED (
    SELECT named.key, pg_advisory_xact_lock({{advisory_lock_of_key named.key}})
    FROM (SELECT %(key)s::text AS key) AS named
)
SELECT (SELECT l.key FROM durable_limit AS l WHERE l.key = given.key FOR NO KEY UPDATE) FROM given
