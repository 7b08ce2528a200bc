-- Commit the transaction of statements.own_transaction.
--   rides on   nothing
--   locks      nothing
--   returns    nothing
COMMIT
