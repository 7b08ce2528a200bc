-- Commit the transaction of statements.own_transaction.
--   indexes    none
--   planner    ignores sorts, never prepared
--   locks      nothing
--   returns    nothing
COMMIT
