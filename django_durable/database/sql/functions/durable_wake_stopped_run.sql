-- Wake a delayed run that still counts toward its limits, instead of queueing it, where it would wait for its own place.
-- Such a run has begun, and waits for code that fits it. This is a trigger because workers of 0.12.0 queue it too.
CREATE OR REPLACE FUNCTION durable_wake_stopped_run() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
    NEW.status := 'WAITING';
    NEW.wake_at := clock_timestamp();
    NEW.wait_topic := NULL;
    NEW.wait_topics := NULL;
    NEW.line := NULL;
    NEW.group_line := NULL;
    NEW.enqueued_xid := NULL;
    RETURN NEW;
END
$$;

-- Only the statement that queues delayed runs sets `due_at`, so no other pays for the trigger.
CREATE OR REPLACE TRIGGER durable_wake_stopped_run BEFORE UPDATE OF due_at ON durable_workflow_status
FOR EACH ROW WHEN (OLD.status = 'DELAYED' AND NEW.status = 'ENQUEUED' AND NEW.claim_seq IS NOT NULL)
EXECUTE FUNCTION durable_wake_stopped_run();
