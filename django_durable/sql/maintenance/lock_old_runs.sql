-- Lock runs of one status that are past their retention time, before deleting them.
-- Children are kept while their parent has not succeeded: it may need their results when it continues or is retried.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   rides on   durable_settled, durable_workflow_status_pkey
--   locks      FOR UPDATE SKIP LOCKED, the oldest first
--   returns    id, completed_at
SELECT w.id, w.completed_at
FROM durable_workflow_status AS w
WHERE w.completed_at IS NOT NULL AND w.status = %(status)s AND w.executor_id IS NULL
    AND w.completed_at >= coalesce(%(after)s::timestamptz, '-infinity')
    AND w.completed_at < statement_timestamp() - make_interval(secs => extract(epoch FROM %(age)s::interval)::float8)
    AND NOT EXISTS (
        SELECT FROM durable_workflow_status AS starter
        WHERE starter.id = w.parent_id AND starter.status <> 'SUCCESS'
    )
ORDER BY w.completed_at
LIMIT %(batch)s
FOR UPDATE OF w SKIP LOCKED
