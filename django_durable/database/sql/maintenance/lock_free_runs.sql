-- Lock those of the runs that can be cancelled without waiting for a lock.
--   indexes    durable_workflow_status_pkey, durable_waiters, durable_wait_topics
--   locks      FOR NO KEY UPDATE SKIP LOCKED, and the runs that wait for them
--   returns    their ids
SELECT w.id
FROM durable_workflow_status AS w
WHERE w.id = ANY(%(ids)s::text[]) AND {{can_wake_waiters}}
FOR NO KEY UPDATE SKIP LOCKED
