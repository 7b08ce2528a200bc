-- Give a new table the grants of the table of runs. Triggers read and write it with their caller's privileges, so
-- without them a migration would break the running application.
DO $$
DECLARE
    new_table regclass := to_regclass('{table}');
    statement text;
BEGIN
    FOR statement IN
        SELECT format(
            'GRANT %s ON %s TO %s', acl.privilege_type, new_table,
            CASE WHEN acl.grantee = 0 THEN 'PUBLIC' ELSE acl.grantee::regrole::text END
        )
        FROM pg_class AS runs, aclexplode(runs.relacl) AS acl
        WHERE runs.oid = to_regclass('durable_workflow_status') AND new_table IS NOT NULL
    LOOP
        EXECUTE statement;
    END LOOP;
END
$$
