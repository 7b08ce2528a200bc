-- The columns to set when a run enters the queue at position `entering.seq`.
-- line, group_line and enqueued_xid are always set together and cleared together.
status = 'ENQUEUED', seq = entering.seq, line = entering.seq, group_line = entering.seq,
    enqueued_xid = pg_current_xact_id(),
    delay_until = NULL, updated_at = clock_timestamp()
