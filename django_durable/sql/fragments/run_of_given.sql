-- Select the run of the row `given` if its claim token matches. See run_by_id.
FROM durable_workflow_status AS w
WHERE w.id = ANY(ARRAY[given.id]) AND w.claim_token = given.token
ORDER BY w.id
