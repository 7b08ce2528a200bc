-- Notify workers that a queue or a limit key has free capacity, because they may have runs that wait for it.
-- The commit is asynchronous: a server crash that loses the notification also disconnects its listeners.
--   indexes    durable_limit_pkey, durable_limit_patterns
--   planner    long-lived
--   locks      the notification queue, at commit
--   returns    an unused value; no row if only keys without a concurrency limit were freed, or there is only one worker
SELECT {{commit_without_disk}}, {{send_notification}}
WHERE (
        %(of_queue)s::boolean
        OR EXISTS (
            SELECT FROM unnest(%(keys)s::text[]) AS given (key)
            JOIN LATERAL ({{limit_of_key given.key}}) AS l ON l.max_running IS NOT NULL
        )
    )
    AND (SELECT count(*) FROM (SELECT FROM durable_executor LIMIT 2) AS workers) > 1
