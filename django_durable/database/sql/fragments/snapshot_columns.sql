-- The current snapshot, and a restart marker that changes whenever the server may have lost committed transactions.
-- The marker has the server's start time and its last WAL checkpoint, because crash recovery writes a checkpoint. So it
-- also changes at the regular checkpoints, every few minutes.
pg_current_snapshot()::text,
    concat(extract(epoch FROM pg_postmaster_start_time()), ' ', (SELECT c.checkpoint_lsn FROM pg_control_checkpoint() AS c))
