-- Identify the server behind this connection, to notice a failover.
--   indexes    none
--   planner    no settings
--   locks      nothing
--   returns    a number that a failover changes
SELECT {{server_start}}
