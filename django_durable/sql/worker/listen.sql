-- Listen for notices of new runs.
--   rides on   nothing
--   locks      the notice queue, briefly
--   returns    nothing
LISTEN durable_line
