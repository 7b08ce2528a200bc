-- Notify workers that limit keys have free capacity, because runs in other queues may be waiting for it.
-- The commit is asynchronous: a server crash that loses the notice also disconnects its listeners.
--   rides on   durable_limit_pkey
--   locks      the notice queue, at commit
--   returns    an unused value; no row if no key has a concurrency limit, or there is only one worker
SELECT {{commit_without_disk}}, pg_notify('durable_line', '')
WHERE EXISTS (SELECT FROM durable_limit AS l WHERE l.key = ANY(%(keys)s::text[]) AND l.max_running IS NOT NULL)
    AND (SELECT count(*) FROM (SELECT FROM durable_executor LIMIT 2) AS workers) > 1
