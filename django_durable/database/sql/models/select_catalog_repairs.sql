-- Build the statements that repair the package's tables and functions in the system catalogs.
-- Supabase grants every new table to the roles of its public API. A role keeps a table only if a policy names it.
-- The functions have their caller's privileges, so they need no REVOKE.
-- A function's search_path goes stale if a schema is renamed or the tables are moved. See set_search_path.sql.
--   indexes    the system catalogs
--   planner    never prepared
--   locks      nothing
--   returns    each statement, and whether this role may execute it
SELECT DISTINCT
    format('REVOKE ALL ON %%s FROM %%I CASCADE', own.oid::regclass, api.rolname), pg_has_role(own.relowner, 'USAGE')
FROM unnest(%(tables)s::text[]) AS given (name)
JOIN pg_catalog.pg_class AS t ON t.oid = to_regclass(given.name)
JOIN pg_catalog.pg_class AS own ON own.relkind IN (t.relkind, 'S') AND own.oid = ANY(t.oid || ARRAY(
    SELECT d.objid FROM pg_catalog.pg_depend AS d
    WHERE d.refclassid = t.tableoid AND d.refobjid = t.oid AND d.classid = t.tableoid
))
CROSS JOIN aclexplode(own.relacl) AS acl
JOIN pg_catalog.pg_roles AS api ON api.oid = acl.grantee AND api.rolname IN ('anon', 'authenticated')
WHERE api.oid <> own.relowner AND NOT (
    t.relrowsecurity
    AND EXISTS (SELECT FROM pg_catalog.pg_policy AS p WHERE p.polrelid = t.oid AND api.oid = ANY(p.polroles))
)
UNION ALL
SELECT
    format(
        'ALTER FUNCTION %%s SET search_path = %%s', p.oid::regprocedure,
        concat_ws(', ', nullif(p.pronamespace, runs.relnamespace)::regnamespace, runs.relnamespace::regnamespace)
    ),
    pg_has_role(p.proowner, 'USAGE')
FROM pg_catalog.pg_class AS runs
JOIN pg_catalog.pg_trigger AS t ON t.tgrelid = runs.oid AND t.tgname = 'durable_keep_undone'
JOIN pg_catalog.pg_proc AS known ON known.oid = t.tgfoid
JOIN pg_catalog.pg_proc AS p ON p.pronamespace = known.pronamespace AND p.proname = ANY(%(functions)s::name[])
JOIN pg_options_to_table(p.proconfig) AS setting ON setting.option_name = 'search_path'
WHERE runs.oid = to_regclass('durable_workflow_status') AND EXISTS (
    SELECT FROM unnest(ARRAY[p.pronamespace, runs.relnamespace]::regnamespace[]) AS needed (schema)
    WHERE strpos(', ' || setting.option_value || ', ', ', ' || needed.schema || ', ') = 0
)
