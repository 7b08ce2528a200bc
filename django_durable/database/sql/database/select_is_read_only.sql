-- Check whether the server is a standby, or makes new sessions read-only. A SET in this session does not count.
--   indexes    none
--   locks      nothing
--   returns    true if it is read-only
SELECT pg_is_in_recovery() OR EXISTS (
    SELECT FROM pg_settings AS s
    WHERE s.name = 'default_transaction_read_only' AND s.setting = 'on' AND s.source <> 'session'
)
