-- Restart a schedule when its timing changes, whether in the admin, by update() or in psql.
--
-- Workers find due schedules by `next_at`, and compute a cleared one from `starts_after`, so no occurrence is lost if
-- they come late. Any edit also clears `problem`, because the edit may have fixed it.
CREATE OR REPLACE FUNCTION durable_schedule_changed() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
    IF NEW.problem = OLD.problem THEN
        NEW.problem := NULL;
    ELSIF (NEW.cron, NEW.interval, NEW.origin, NEW.zone, NEW.paused_at IS NULL)
        IS NOT DISTINCT FROM (OLD.cron, OLD.interval, OLD.origin, OLD.zone, OLD.paused_at IS NULL) THEN
        RETURN NEW;
    END IF;
    NEW.next_at := NULL;
    NEW.starts_after := statement_timestamp();
    RETURN NEW;
END
$$;

CREATE OR REPLACE TRIGGER durable_schedule_changed BEFORE UPDATE ON durable_schedule
FOR EACH ROW EXECUTE FUNCTION durable_schedule_changed();
