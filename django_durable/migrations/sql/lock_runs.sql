-- Lock the table of runs before the other tables, as a claim does, so that the migration doesn't deadlock with workers.
LOCK TABLE durable_workflow_status
