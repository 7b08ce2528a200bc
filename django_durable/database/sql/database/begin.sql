-- Begin the transaction of statements.raw_transaction, whatever the session's default isolation level is.
--   indexes    none
--   planner    never prepared
--   locks      nothing
--   returns    nothing
BEGIN ISOLATION LEVEL READ COMMITTED
