-- Lock the runs that have timed out, and whose descendants have yet to be cancelled.
--   indexes    durable_new_timeouts
--   planner    no sorts
--   locks      FOR NO KEY UPDATE SKIP LOCKED, the oldest first
--   returns    their ids
SELECT w.id
FROM durable_workflow_status AS w
WHERE {{has_new_timeout}} AND {{is_due w.deadline}}
ORDER BY w.deadline
LIMIT %(batch)s
FOR NO KEY UPDATE SKIP LOCKED
