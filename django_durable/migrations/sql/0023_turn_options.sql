-- Vacuum the table of turns early, because each run that takes turns leaves dead rows in it.
ALTER TABLE durable_turn SET (autovacuum_vacuum_scale_factor = 0.01)
