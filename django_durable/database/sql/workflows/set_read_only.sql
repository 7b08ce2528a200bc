-- Forbid writes and row locks for the rest of this transaction, or of the open savepoint.
--   indexes    none
--   locks      nothing
--   returns    nothing that the caller uses
SELECT set_config('transaction_read_only', 'on', true)
