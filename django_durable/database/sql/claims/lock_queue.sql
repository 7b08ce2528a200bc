-- Lock the queue's row and read its limits, so that only one claim at a time uses the queue's capacity.
--   indexes    durable_queue_pkey
--   planner    long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    the columns of planner.limits.QueueLimits; no row if the queue is locked elsewhere or does not exist
WITH bounded AS MATERIALIZED (SELECT {{idle_timeout}})
SELECT {{queue_limit_columns}}
FROM durable_queue AS q
WHERE q.name = %(queue)s AND EXISTS (SELECT FROM bounded)
FOR NO KEY UPDATE SKIP LOCKED
