-- Wait for other repairs.
--   indexes    none
--   locks      an advisory lock, until the transaction ends
--   returns    nothing
SELECT pg_advisory_xact_lock(hashtext('django_durable sequences'), 0)
