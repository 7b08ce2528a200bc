-- Wait until no other step or claim counts the starts of a key, and its hold is not being lifted.
-- Claims never wait for these locks.
--   indexes    durable_limit_pkey, durable_limit_hold_pkey, durable_queue_pkey
--   locks      the key's advisory lock, then its limit FOR NO KEY UPDATE and its hold FOR KEY SHARE, if it has such rows;
--              for the bucket of a queue or a partition, the queue FOR NO KEY UPDATE
--   returns    an unused value
WITH given AS MATERIALIZED (
    SELECT named.key, pg_advisory_xact_lock({{advisory_lock_of_key named.key}})
    FROM (SELECT %(key)s::text AS key) AS named
)
SELECT concat(
    (SELECT l.key FROM durable_limit AS l WHERE l.key = given.key FOR NO KEY UPDATE),
    (SELECT h.key FROM durable_limit_hold AS h WHERE h.key = given.key FOR KEY SHARE),
    (SELECT q.name FROM durable_queue AS q WHERE q.name = split_part(given.key, E'\x1f', 2) FOR NO KEY UPDATE)
)
FROM given
