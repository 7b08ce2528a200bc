-- Set a short lock timeout for the package's statements in this transaction: enough for another commit to finish.
--   rides on   nothing
--   locks      nothing
--   returns    an unused value
SELECT set_config('durable.lock_timeout', %(milliseconds)s, true)
