-- Make the commit wait for the disk even if synchronous_commit is off, because the run goes on once it is confirmed.
CASE WHEN current_setting('synchronous_commit') = 'off' THEN set_config('synchronous_commit', 'local', true) END
