-- Switch to another user, role and search path. Null means the default.
-- With `is_local`, the change ends with the transaction.
--   indexes    none
--   locks      nothing
--   returns    the previous three, followed by the new three
WITH previous (login, role, path) AS MATERIALIZED (
    SELECT current_setting('session_authorization'), current_setting('role'), current_setting('search_path')
)
SELECT
    previous.*,
    CASE WHEN previous.login = %(user)s THEN previous.login ELSE set_config('session_authorization', %(user)s, %(is_local)s) END,
    CASE WHEN current_setting('role') = %(role)s THEN current_setting('role') ELSE set_config('role', %(role)s, %(is_local)s) END,
    CASE WHEN previous.path = %(path)s THEN previous.path ELSE set_config('search_path', %(path)s, %(is_local)s) END
FROM previous
