-- Count a queue's runs in flight by partition and group, over all workers and in this worker.
--   indexes    durable_in_flight, starting at the oldest run in flight
--   locks      nothing; exact only if the transaction has locked the queue's row
--   returns    partition_key, group_key, runs in flight, those in this worker, lowest claim number in flight
SELECT w.partition_key, w.group_key, count(*), count(*) FILTER (WHERE w.executor_id = %(executor)s),
    min(w.claim_seq)
FROM durable_workflow_status AS w
WHERE w.queue = %(queue)s AND w.claim_seq IS NOT NULL AND w.claim_seq >= %(oldest)s
GROUP BY w.partition_key, w.group_key
