-- Find the suspended runs that wait for one of the `topics`, or for the end of one of the runs in `ended`.
-- `writer` is the run whose write ends the wait.
-- A topic with an id concerns only that run. A run that is already due needs no wake-up.
news AS MATERIALIZED (
    SELECT topics.writer, topics.id, topics.topic FROM topics
    UNION ALL
    SELECT ended.id, NULL, 'run ' || ended.id FROM ended
    UNION ALL
    SELECT ended.id, ended.parent_id, 'children' FROM ended WHERE ended.parent_id IS NOT NULL
), waiters AS MATERIALIZED (
    SELECT news.writer, waiter.id
    FROM news
    CROSS JOIN LATERAL (
        SELECT w.id, w.wake_at
        FROM durable_workflow_status AS w
        WHERE news.id IS NULL AND w.status = 'WAITING' AND w.wait_topic = news.topic
        UNION ALL
        SELECT w.id, w.wake_at
        FROM durable_workflow_status AS w
        WHERE news.id IS NULL AND w.status = 'WAITING' AND w.wait_topics && ARRAY[news.topic]
            AND coalesce(w.wait_topic = 'any', false)
        UNION ALL
        SELECT w.id, w.wake_at
        FROM (SELECT w.id, w.wake_at, w.status, w.wait_topic {{run_by_id news.id}} OFFSET 0) AS w
        WHERE w.status = 'WAITING' AND w.wait_topic IN (news.topic, 'any')
        OFFSET 0
    ) AS waiter
    WHERE waiter.wake_at IS NULL OR waiter.wake_at > clock_timestamp()
)
