-- Read a queue's limits. This also sets the idle timeout, because a batch may have locked rows in this transaction.
--   indexes    durable_queue_pkey
--   planner    long-lived
--   locks      nothing
--   returns    the columns of planner.limits.QueueLimits; no row if there is no such queue
WITH bounded AS MATERIALIZED (SELECT {{idle_timeout}})
SELECT {{queue_limit_columns}}
FROM durable_queue AS q
WHERE q.name = %(queue)s AND EXISTS (SELECT FROM bounded)
