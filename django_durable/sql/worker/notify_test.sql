-- Send a probe to check that notices arrive. Other workers ignore it.
--   rides on   nothing
--   locks      the notice queue, at commit
--   returns    an unused value
SELECT pg_notify('durable_line', %(probe)s)
