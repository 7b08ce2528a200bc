-- List the partitions of a queue that are at a concurrency limit.
--   indexes    durable_in_flight, index only; reads all of the queue's runs in flight, starting at the oldest
--   locks      nothing; exact only if the transaction has locked the queue's row
--   returns    the partitions as one joined string, with '' for the null partition; null if none is full
SELECT string_agg(coalesce(full_one.partition_key, ''), E'\x1f')
FROM (
    SELECT w.partition_key
    FROM durable_workflow_status AS w
    WHERE w.queue = %(queue)s AND w.claim_seq IS NOT NULL AND w.claim_seq >= %(oldest)s
    GROUP BY w.partition_key
    HAVING count(*) >= %(of_fleet)s OR count(*) FILTER (WHERE w.executor_id = %(executor)s) >= %(of_worker)s
) AS full_one
