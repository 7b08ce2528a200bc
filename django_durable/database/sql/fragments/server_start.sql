-- A number that changes after a failover. It is the server's start time, if this role is allowed to read it.
(SELECT durable_server_id())
