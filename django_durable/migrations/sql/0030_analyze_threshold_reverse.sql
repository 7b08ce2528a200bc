-- Restore the options that 0001_table_options set, in their original order.
ALTER TABLE durable_workflow_status SET (
    autovacuum_vacuum_scale_factor = 0.01, autovacuum_analyze_scale_factor = 0.01,
    autovacuum_vacuum_insert_scale_factor = 0.01, autovacuum_vacuum_insert_threshold = 1000
)
