-- Notify workers that there may be work.
--   rides on   nothing
--   locks      the notification queue, at commit
--   returns    an unused value
SELECT {{send_notification}}
