-- Never restart a run once its undo has been enqueued. The command skips it, like a run with the wrong status.
CREATE OR REPLACE FUNCTION durable_keep_undone() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
    IF OLD.headers #>> '{undo,run}' = OLD.id AND OLD.status IN ('ERROR', 'CANCELLED') THEN
        RETURN NULL;
    END IF;
    RETURN NEW;
END
$$;

CREATE OR REPLACE TRIGGER durable_keep_undone BEFORE UPDATE OF completed_at ON durable_workflow_status
FOR EACH ROW WHEN (NEW.completed_at IS NULL AND OLD.headers ? 'undo') EXECUTE FUNCTION durable_keep_undone();
