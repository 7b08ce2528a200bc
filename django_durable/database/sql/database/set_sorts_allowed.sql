-- Restore the setting for sorts that set_plans_and_timeouts saved in this transaction.
--   indexes    none
--   planner    long-lived
--   locks      nothing
--   returns    the new setting
SELECT set_config('enable_sort', split_part(current_setting('durable.before'), ' ', 6), true)
