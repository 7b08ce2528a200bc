-- Analyze the table of runs only as often as other tables. The plans don't depend on fresh statistics.
ALTER TABLE durable_workflow_status RESET (autovacuum_analyze_scale_factor)
