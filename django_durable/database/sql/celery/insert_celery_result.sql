-- Store a value under a key, replacing any earlier one.
--   indexes    durable_celery_result_pkey, to find conflicts
--   locks      the row it writes
--   returns    nothing
INSERT INTO durable_celery_result (key, value, expires_at)
VALUES (%(key)s::text, %(value)s::bytea, statement_timestamp() + %(expires)s::float8 * interval '1 second')
ON CONFLICT (key) DO UPDATE SET value = excluded.value, expires_at = excluded.expires_at
