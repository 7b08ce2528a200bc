-- Read the runs that an executor has claimed but never received, because the claim's response was lost.
--   rides on   durable_owned
--   locks      nothing
--   returns    the whole rows
SELECT {{claimed_run_columns}}
FROM durable_workflow_status AS w
WHERE w.executor_id = %(executor)s AND w.status = 'PENDING' AND w.claim_token <> ALL(%(known)s::uuid[])
