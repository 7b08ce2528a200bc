-- Notify workers that there may be work.
--   indexes    none
--   locks      the notification queue, at commit
--   returns    an unused value
SELECT {{send_notification}}
