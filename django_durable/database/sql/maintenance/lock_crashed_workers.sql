-- Lock the executors whose lease has expired, so that only one worker recovers each.
--   indexes    durable_lease
--   locks      FOR UPDATE SKIP LOCKED
--   returns    their ids
SELECT e.id
FROM durable_executor AS e
WHERE e.lease_expires_at <= statement_timestamp()
ORDER BY e.lease_expires_at
LIMIT %(batch)s
FOR UPDATE SKIP LOCKED
