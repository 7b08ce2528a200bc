-- Disable sorts in this transaction's plans. Send set_plans_and_timeouts first, which saves the previous setting.
--   indexes    none
--   planner    long-lived
--   locks      nothing
--   returns    the new setting
SELECT set_config('enable_sort', 'off', true)
