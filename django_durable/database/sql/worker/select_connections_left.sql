-- Count how many more connections this role may open. The role's limit does not apply to a superuser.
-- PostgreSQL hides the backend_type of other roles' sessions. Those with a database and a role count as clients.
--   indexes    none; the views of roles, databases and sessions
--   locks      nothing
--   returns    the count, which is negative if reserved connections are in use
SELECT least(
    current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
        - coalesce(current_setting('reserved_connections', true)::int, 0) - count(*),
    CASE WHEN r.rolconnlimit >= 0 AND NOT r.rolsuper THEN
        r.rolconnlimit - count(*) FILTER (WHERE a.usesysid = r.oid)
    END,
    CASE WHEN d.datconnlimit >= 0 AND NOT r.rolsuper THEN
        d.datconnlimit - count(*) FILTER (WHERE a.datid = d.oid)
    END
)::int
FROM pg_roles AS r
JOIN pg_database AS d ON d.datname = current_database()
CROSS JOIN pg_stat_activity AS a
WHERE r.rolname = session_user
    AND coalesce(a.backend_type = 'client backend', a.datid IS NOT NULL AND a.usesysid IS NOT NULL)
GROUP BY r.rolconnlimit, r.rolsuper, r.oid, d.datconnlimit, d.oid
