-- A running total of the buffers of the table of runs that this session has read, without those of its indexes.
pg_stat_get_xact_blocks_fetched('durable_workflow_status'::regclass)
