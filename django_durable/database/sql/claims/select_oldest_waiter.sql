-- Find the lowest id among the waiters of a key, including overdue ones. None is below `oldest`.
--   indexes    durable_rate_waiter_line
--   planner    no sorts
--   locks      nothing; the transaction holds the key's advisory lock
--   returns    the id; nothing if no step is waiting
SELECT t.id
FROM durable_rate_waiter AS t
WHERE t.key = ANY(ARRAY[%(key)s::text]) AND t.id >= %(oldest)s
ORDER BY t.key, t.id
LIMIT 1
