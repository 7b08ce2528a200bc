-- Restore the synchronous_commit that set_commit_noted saved, so that results are committed durably.
--   rides on   nothing
--   locks      nothing
--   returns    an unused value
SELECT set_config('synchronous_commit', current_setting('durable.commit'), true)
