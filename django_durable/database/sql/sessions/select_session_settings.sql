-- Describe a new session, so that its settings can be restored later.
--   indexes    none
--   locks      nothing
--   returns    its process id, a statement that restores its settings or '', their digests, and its user, role and search path
SELECT
    pg_backend_pid(),
    coalesce('SELECT ' || string_agg(format('set_config(%L, %L, false)', changed.name, changed.setting), ', '), ''),
    coalesce(json_object_agg(changed.name, hashtextextended(current_setting(changed.name), 0)), '{}'),
    current_setting('session_authorization'), current_setting('role'), current_setting('search_path')
FROM (
    SELECT s.name, s.setting
    FROM pg_settings AS s
    WHERE s.source = 'session' AND s.name NOT IN ('transaction_isolation', 'transaction_read_only', 'transaction_deferrable')
    UNION ALL
    SELECT 'role', current_setting('role') WHERE current_setting('role') <> 'none'
) AS changed
