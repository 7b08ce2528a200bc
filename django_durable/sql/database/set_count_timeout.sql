-- Limit the time that in_batches() spends counting the application's rows in this transaction.
--   rides on   nothing
--   locks      nothing
--   returns    an unused value
SELECT set_config('statement_timeout', %(milliseconds)s, true)
