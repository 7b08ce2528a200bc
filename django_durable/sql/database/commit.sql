-- Commit the transaction of statements.own_transaction.
--   indexes    none
--   locks      nothing
--   returns    nothing
COMMIT
