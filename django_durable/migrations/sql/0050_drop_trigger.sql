-- The trigger needs the column `rules`, which is about to be dropped.
DROP TRIGGER IF EXISTS durable_lower_rules ON durable_workflow_status;
