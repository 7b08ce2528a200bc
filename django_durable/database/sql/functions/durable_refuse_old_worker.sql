-- Deny a lease to a worker that is older than the previous release, because it would misread runs. It may have started
-- since `migrate` checked, or have been frozen then. See docs/adr/0010-formats.md.
CREATE OR REPLACE FUNCTION durable_refuse_old_worker() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    RAISE EXCEPTION 'this database needs django_durable 0.12.0 or later, so upgrade this worker';
END
$$;

-- Workers of the previous release refuse to start unless the trigger has this name. Fixtures may hold old workers, but
-- their leases have expired.
CREATE OR REPLACE TRIGGER durable_register_first_format BEFORE INSERT OR UPDATE OF lease_expires_at ON durable_executor
FOR EACH ROW WHEN (coalesce(NEW.format, 0) < 12 AND NEW.lease_expires_at > clock_timestamp())
EXECUTE FUNCTION durable_refuse_old_worker();

-- A database may have this function, which the trigger used to execute.
DROP FUNCTION IF EXISTS durable_register_first_format();
