-- Make the server abort a statement when its client is gone, unless a pooler shares this session with other clients.
--   indexes    none
--   locks      nothing
--   returns    nothing that the caller uses
SELECT set_config('client_connection_check_interval', '500ms', false)
WHERE pg_backend_pid() = %(pid)s
