-- Count the runs that wait for an approval, up to `most`, and the workers that were lost in the last hour.
-- runs/stats has the same condition for approvals as a filter for the ORM.
--   indexes    durable_waiters, durable_event_pkey
--   locks      nothing
--   returns    runs, workers
SELECT count(*), (
    SELECT count(*) FROM durable_lost_worker AS l WHERE l.recovered_at > statement_timestamp() - interval '1 hour'
)
FROM (
    SELECT FROM durable_workflow_status AS w
    WHERE w.status = 'WAITING' AND w.wait_topic >= %(topic)s AND w.wait_topic < %(after_topic)s
        AND starts_with(w.wait_topic, %(topic)s)
    UNION ALL
    SELECT FROM durable_workflow_status AS w
    WHERE w.status = 'WAITING' AND w.wait_topic = 'any'
        AND (SELECT e.value FROM durable_event AS e WHERE e.workflow_id = w.id AND e.key = %(event)s) <> '[]'
    LIMIT %(most)s
) AS asking
