-- Identify the server behind this connection, to notice a failover.
--   rides on   nothing
--   locks      nothing
--   returns    its start time
SELECT {{server_start}}
