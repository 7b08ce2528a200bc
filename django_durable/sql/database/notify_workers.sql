-- Notify workers that a run was enqueued. The notice has no payload.
--   rides on   nothing
--   locks      the notice queue, at commit
--   returns    an unused value
SELECT pg_notify('durable_line', '')
