-- Select the run whose id is the argument.
FROM durable_workflow_status AS w WHERE w.id = {{}}
