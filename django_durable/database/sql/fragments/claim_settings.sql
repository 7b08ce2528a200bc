-- The settings of a claim's transaction. It commits without waiting for the disk, unless it includes a batch of writes
-- or claims a task (see claimed_run_columns).
-- `knows_patterns` bypasses the trigger that checks limit keys on behalf of workers from older releases.
CASE WHEN %(alone)s THEN {{commit_without_disk}} END AS commit_mode, {{idle_timeout}} AS idle_timeout,
    set_config('durable.knows_patterns', 'on', true) AS knows_patterns
