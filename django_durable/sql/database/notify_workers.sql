-- Tell listening workers that a run was enqueued; the notice carries no data.
--   rides on   nothing
--   locks      the notice queue, at commit
--   returns    nothing of use
SELECT pg_notify('durable_line', '')
