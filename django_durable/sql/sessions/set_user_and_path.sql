-- Switch to another user, role and search path. With `is_local`, the change ends with the transaction.
--   indexes    none
--   locks      nothing
--   returns    the previous three, followed by unused values
WITH previous (login, role, path) AS MATERIALIZED (
    SELECT current_setting('session_authorization'), current_setting('role'), current_setting('search_path')
)
SELECT
    previous.*,
    CASE WHEN previous.login <> %(user)s THEN set_config('session_authorization', %(user)s, %(is_local)s) END,
    CASE WHEN current_setting('role') <> %(role)s THEN set_config('role', %(role)s, %(is_local)s) END,
    CASE WHEN previous.path <> %(path)s THEN set_config('search_path', %(path)s, %(is_local)s) END
FROM previous
