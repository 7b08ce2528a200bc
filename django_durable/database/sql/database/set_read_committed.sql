-- Give each statement of this transaction its own snapshot, whatever the session's default isolation level is.
--   indexes    none
--   planner    never prepared
--   locks      nothing
--   returns    nothing
SET TRANSACTION ISOLATION LEVEL READ COMMITTED
