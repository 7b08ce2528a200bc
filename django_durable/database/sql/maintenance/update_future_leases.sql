-- Restart the leases whose last heartbeat is in the future, as after the clock was set back.
-- Each keeps its full length, so that a live worker has time to renew it.
--   indexes    durable_executor_pkey; it reads all executors
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    nothing
UPDATE durable_executor AS e
SET heartbeat_at = statement_timestamp(), started_at = least(e.started_at, statement_timestamp()),
    lease_expires_at = statement_timestamp()
        + make_interval(secs => extract(epoch FROM e.lease_expires_at - e.heartbeat_at)::float8)
WHERE e.id = ANY(ARRAY(
    SELECT ahead.id FROM durable_executor AS ahead WHERE ahead.heartbeat_at > clock_timestamp() FOR NO KEY UPDATE SKIP LOCKED
))
