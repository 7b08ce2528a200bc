-- Make the package's next statements give up on a lock after database.locks.SHORT_LOCK. set_plans_as_before undoes it.
--   indexes    none
--   planner    long-lived
--   locks      nothing
--   returns    the new setting
SELECT set_config('lock_timeout', '100ms', true)
