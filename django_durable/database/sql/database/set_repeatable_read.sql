-- Give all statements of this transaction one snapshot. It must come before any query.
--   indexes    none
--   planner    no settings, never prepared
--   locks      nothing
--   returns    nothing
SET TRANSACTION ISOLATION LEVEL REPEATABLE READ
