-- Count a queue's runs in flight, over all workers and in this worker.
--   indexes    durable_in_flight, index only, starting at the oldest run in flight
--   planner    long-lived
--   locks      nothing; exact only if the transaction has locked the queue's row
--   returns    runs in flight, those in this worker, lowest claim number in flight
SELECT count(*), count(*) FILTER (WHERE w.executor_id = %(executor)s), min(w.claim_seq)
FROM durable_workflow_status AS w
WHERE w.queue = %(queue)s AND w.claim_seq IS NOT NULL AND w.claim_seq >= %(oldest)s
