-- Create the triggers that keep workers of older releases away from runs that they cannot execute.
-- These are triggers because the statements of released workers cannot be changed.
--
-- Workers of 0.1.0 and 0.2.0 do not register their format. Only 0.2.0 knows the column `is_worker`, so an executor
-- that leaves it out, or that started before it was added, is of 0.1.0.
UPDATE durable_executor SET format = 1
WHERE started_at < (SELECT min(applied) FROM django_migrations WHERE app = 'durable' AND name ~ '^0016_');
CREATE FUNCTION durable_register_first_format() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.format := 1;
    NEW.is_worker := true;
    RETURN NEW;
END
$$;
CREATE TRIGGER durable_register_first_format BEFORE INSERT ON durable_executor
FOR EACH ROW WHEN (NEW.is_worker IS NULL) EXECUTE FUNCTION durable_register_first_format();
-- A claim skips a run that requires a higher format than its executor has. The run stays where it is while a live
-- worker could take it. Otherwise it is postponed, keeping its position, so that it does not block the runs behind it.
CREATE FUNCTION durable_check_format() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    required int := OLD.headers ->> 'min_format';
    {{check_format}}
$$;
CREATE TRIGGER durable_check_format BEFORE UPDATE OF claim_token ON durable_workflow_status
FOR EACH ROW WHEN (OLD.headers ? 'min_format' AND OLD.claim_token IS NULL AND NEW.claim_token IS NOT NULL)
EXECUTE FUNCTION durable_check_format()
