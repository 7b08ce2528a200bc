-- Create the trigger that clears `next_at` when a schedule's timing changes, whether in the admin, by update() or in
-- psql.
-- Workers find due schedules by `next_at`, and recompute a cleared one from the current time. Any edit also clears
-- `problem`, because the edit may have fixed it.
CREATE OR REPLACE FUNCTION durable_schedule_changed() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NEW.problem = OLD.problem THEN
        NEW.problem := NULL;
        NEW.next_at := NULL;
    ELSIF (NEW.cron, NEW.interval, NEW.zone, NEW.paused_at IS NULL)
        IS DISTINCT FROM (OLD.cron, OLD.interval, OLD.zone, OLD.paused_at IS NULL) THEN
        NEW.next_at := NULL;
    END IF;
    RETURN NEW;
END
$$;
CREATE TRIGGER durable_schedule_changed BEFORE UPDATE ON durable_schedule
FOR EACH ROW EXECUTE FUNCTION durable_schedule_changed()
