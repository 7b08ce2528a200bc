-- Do the work of set_plans_and_timeouts and set_sorts_forbidden in one statement.
--   indexes    none
--   planner    long-lived
--   locks      nothing
--   returns    the old and the new settings
SELECT {{plan_settings}}, set_config('enable_sort', 'off', true)
