-- Send a probe to check that notifications arrive. Other workers ignore it.
--   indexes    none
--   planner    no settings
--   locks      the notification queue, at commit
--   returns    an unused value
SELECT pg_notify('durable_line', %(probe)s)
