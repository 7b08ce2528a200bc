-- Identify the server behind this connection, to notice a failover.
--   rides on   nothing
--   locks      nothing
--   returns    a number that a failover changes
SELECT {{server_start}}
