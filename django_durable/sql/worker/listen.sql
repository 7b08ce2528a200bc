-- Listen for notifications of new runs.
--   indexes    none
--   locks      the notification queue, briefly
--   returns    nothing
LISTEN durable_line
