-- Restore the settings that set_plans_and_timeouts saved in this transaction.
--   indexes    none
--   planner    long-lived
--   locks      nothing
--   returns    the new settings
SELECT
    set_config('plan_cache_mode', found.before[1], true),
    set_config('enable_seqscan', found.before[2], true),
    set_config('jit', found.before[3], true),
    set_config('lock_timeout', found.before[4], true),
    set_config('statement_timeout', found.before[5], true),
    set_config('enable_sort', found.before[6], true)
FROM (SELECT string_to_array(current_setting('durable.before'), ' ') AS before) AS found
