-- Listen for notifications of new runs.
--   rides on   nothing
--   locks      the notification queue, briefly
--   returns    nothing
LISTEN durable_line
