-- When the server started, in microseconds since 1970. A failover or a restart changes it.
(extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint
