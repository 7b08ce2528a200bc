-- Count the runs in flight of the given partitions, over all workers and in this worker.
-- In `partitions`, '' stands for the null partition.
--   indexes    durable_in_flight, index only; reads all of the queue's runs in flight, starting at the oldest
--   locks      nothing; exact only if the transaction has locked the queue's row
--   returns    partition_key, runs in flight, those in this worker
SELECT w.partition_key, count(*), count(*) FILTER (WHERE w.executor_id = %(executor)s)
FROM durable_workflow_status AS w
WHERE w.queue = %(queue)s AND w.claim_seq IS NOT NULL AND w.claim_seq >= %(oldest)s
    AND coalesce(w.partition_key, '') IN (SELECT unnest(%(partitions)s::text[]))
GROUP BY w.partition_key
