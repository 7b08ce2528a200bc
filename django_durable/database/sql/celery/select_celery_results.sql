-- Read the values of those keys that exist and have not expired.
--   indexes    durable_celery_result_pkey, or its twin for patterns
--   locks      nothing
--   returns    key, value
SELECT r.key, r.value
FROM durable_celery_result AS r
WHERE r.key = ANY(%(keys)s::text[]) AND (r.expires_at < statement_timestamp()) IS NOT TRUE
