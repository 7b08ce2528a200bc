-- Wake a run if it waits for the topic of a message that this transaction has sent.
--   rides on   durable_workflow_status_pkey; `status || ''` rules out the partial indexes of suspended runs
--   locks      the row, if it waits
--   returns    the id, if it was woken
UPDATE durable_workflow_status AS w
SET wake_at = clock_timestamp(), updated_at = clock_timestamp()
WHERE w.id = %(id)s AND w.status || '' = 'WAITING' AND w.wait_topic IN ('message ' || %(topic)s, 'any')
RETURNING w.id
