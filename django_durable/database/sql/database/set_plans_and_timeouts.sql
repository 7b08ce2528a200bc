-- Set the planner options and timeouts for the package's next statements in this transaction.
--   indexes    none
--   planner    long-lived
--   locks      nothing
--   returns    the old and the new settings
SELECT {{plan_settings}}
