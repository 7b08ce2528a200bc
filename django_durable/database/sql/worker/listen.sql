-- Listen for notifications of new runs.
--   indexes    none
--   planner    never prepared
--   locks      the notification queue, briefly
--   returns    nothing
LISTEN durable_line
