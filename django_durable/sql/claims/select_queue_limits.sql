-- Read a queue's limits.
--   rides on   durable_queue_pkey
--   locks      nothing
--   returns    the columns of planner.limits.QueueLimits; no row if there is no such queue
SELECT {{queue_limit_columns}}
FROM durable_queue AS q
WHERE q.name = %(queue)s
