-- Notify workers that a run was enqueued. The notification has no payload.
--   rides on   nothing
--   locks      the notification queue, at commit
--   returns    an unused value
SELECT pg_notify('durable_line', '')
