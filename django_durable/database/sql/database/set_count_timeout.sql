-- Limit the time that in_batches() spends counting the application's rows in this transaction.
--   indexes    none
--   locks      nothing
--   returns    an unused value
SELECT set_config('statement_timeout', %(milliseconds)s, true)
