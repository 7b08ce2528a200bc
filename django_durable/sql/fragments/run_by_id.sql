-- Select the run whose id is the argument. The statement must run with sorts disabled.
-- ANY and ORDER BY force the primary key: in a small table, reading all of durable_created seems just as cheap.
FROM durable_workflow_status AS w WHERE w.id = ANY(ARRAY[{{}}]) ORDER BY w.id
