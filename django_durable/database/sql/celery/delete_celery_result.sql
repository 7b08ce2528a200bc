-- Delete the value of a key.
--   indexes    durable_celery_result_pkey, or its twin for patterns
--   locks      the row it deletes
--   returns    nothing
DELETE FROM durable_celery_result AS r WHERE r.key = %(key)s::text
