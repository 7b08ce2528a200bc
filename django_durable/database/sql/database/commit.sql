-- Commit the transaction of statements.raw_transaction.
--   indexes    none
--   planner    ignores sorts, never prepared
--   locks      nothing
--   returns    nothing
COMMIT
