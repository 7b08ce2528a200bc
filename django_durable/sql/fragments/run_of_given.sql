-- Select the run of the row `given` if its claim token matches. The statement must run with sorts disabled.
-- ANY and ORDER BY force the primary key: in a small table, reading all of durable_newest seems just as cheap.
FROM durable_workflow_status AS w
WHERE w.id = ANY(ARRAY[given.id]) AND w.claim_token = given.token
ORDER BY w.id
