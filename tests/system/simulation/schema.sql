-- Functions that come before PostgreSQL's own in the search path, so that the server follows the simulation's clock.
CREATE SCHEMA simulation;
CREATE SEQUENCE simulation.clock;  -- microseconds since 1970
CREATE SEQUENCE simulation.starts;  -- how often a server was started

CREATE FUNCTION simulation.clock_timestamp() RETURNS timestamptz LANGUAGE plpgsql VOLATILE AS $$
BEGIN RETURN timestamptz 'epoch' + nextval('simulation.clock') * interval '1 microsecond'; END $$;

CREATE FUNCTION simulation.statement_timestamp() RETURNS timestamptz LANGUAGE plpgsql STABLE AS $$
BEGIN RETURN timestamptz 'epoch' + pg_sequence_last_value('simulation.clock') * interval '1 microsecond'; END $$;

CREATE FUNCTION simulation.now() RETURNS timestamptz LANGUAGE sql STABLE
RETURN simulation.statement_timestamp();

CREATE FUNCTION simulation.transaction_timestamp() RETURNS timestamptz LANGUAGE sql STABLE
RETURN simulation.statement_timestamp();

CREATE FUNCTION simulation.gen_random_uuid() RETURNS uuid LANGUAGE sql VOLATILE
RETURN md5(nextval('simulation.clock')::text)::uuid;

CREATE FUNCTION simulation.pg_postmaster_start_time() RETURNS timestamptz LANGUAGE plpgsql STABLE AS $$
BEGIN RETURN to_timestamp(pg_sequence_last_value('simulation.starts')); END $$;

CREATE FUNCTION simulation.pg_control_checkpoint(OUT checkpoint_lsn pg_lsn, OUT timeline_id int) LANGUAGE sql STABLE
AS $$ SELECT '0/0'::pg_lsn, pg_sequence_last_value('simulation.starts')::int $$;

-- Sessions are reused, so the simulation rolls this one back instead. Every session seems to have been idle for long.
CREATE FUNCTION simulation.pg_terminate_backend(pid int) RETURNS boolean LANGUAGE plpgsql VOLATILE AS $$
BEGIN RAISE NOTICE 'terminate %', pid; RETURN true; END $$;

-- The simulation delivers a notification itself when the transaction commits, or loses it.
CREATE FUNCTION simulation.pg_notify(channel text, payload text) RETURNS text LANGUAGE plpgsql VOLATILE AS $$
BEGIN RAISE NOTICE 'notify %', payload; RETURN ''; END $$;

-- Timeouts must not run on the real clock. The lock timeout is published as the application name, where the simulation
-- reads it once the session waits.
CREATE FUNCTION simulation.set_config(name text, value text, is_local boolean) RETURNS text LANGUAGE sql VOLATILE
RETURN pg_catalog.set_config(
    CASE name
        WHEN 'lock_timeout' THEN 'application_name'
        WHEN 'statement_timeout' THEN 'simulation.ignored'
        WHEN 'idle_in_transaction_session_timeout' THEN 'simulation.ignored'
        ELSE name
    END,
    value,
    is_local
);

-- The package's own functions and defaults must use these too.
DO $$
DECLARE found regprocedure;
BEGIN
    FOR found IN SELECT oid FROM pg_proc WHERE starts_with(proname, 'durable_') LOOP
        EXECUTE format('ALTER FUNCTION %s RESET search_path', found);
    END LOOP;
END $$;
ALTER TABLE durable_schedule ALTER starts_after SET DEFAULT simulation.statement_timestamp();

CREATE TABLE public.ledger (run text, label text, token uuid);  -- what atomic steps write
CREATE TABLE public.item (id int PRIMARY KEY, is_wanted boolean);  -- the rows that in_batches() goes through
CREATE TABLE public.visit (run text, label text, token uuid, item int);  -- one for each change of an item
