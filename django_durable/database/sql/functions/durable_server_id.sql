-- Identify the server, so that workers notice a failover. Hosts may deny these functions, and PostgreSQL checks the
-- privilege even in a branch of CASE that is not taken. The timeline changes when a replica is promoted.
CREATE OR REPLACE FUNCTION durable_server_id() RETURNS bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF has_function_privilege('pg_postmaster_start_time()'::regprocedure, 'EXECUTE') THEN
        RETURN (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint;
    ELSIF has_function_privilege('pg_current_wal_lsn()'::regprocedure, 'EXECUTE')
        AND has_function_privilege('pg_walfile_name(pg_lsn)'::regprocedure, 'EXECUTE') AND NOT pg_is_in_recovery() THEN
        RETURN ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
    END IF;
    RETURN 1;
END
$$;

-- Default privileges may withhold this. The function has only its caller's privileges.
GRANT EXECUTE ON FUNCTION durable_server_id() TO PUBLIC;
