-- Save the session's synchronous_commit, before a later statement of this transaction changes it.
--   rides on   nothing
--   locks      nothing
--   returns    an unused value
SELECT set_config('durable.commit', current_setting('synchronous_commit'), true)
