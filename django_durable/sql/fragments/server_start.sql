-- A number that a failover changes: when the server started, if the role may ask that.
(SELECT durable_server_id())
