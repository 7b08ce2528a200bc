-- Find the live workers whose format is below `oldest`. This runs before the migrations, so the table may lack the
-- column `format`.
--   indexes    none; it reads all executors
--   locks      nothing
--   returns    the host and process id of each
SELECT e.hostname || ':' || e.pid
FROM durable_executor AS e
WHERE e.lease_expires_at > clock_timestamp() AND coalesce((to_jsonb(e) ->> 'format')::int, 0) < %(oldest)s::int
ORDER BY 1
