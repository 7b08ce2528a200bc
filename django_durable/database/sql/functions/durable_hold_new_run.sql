-- Keep a new run out of the queue until it is its turn, and skip one whose deduplication id is in use by a run that
-- takes turns. See durable_track_turn.
CREATE OR REPLACE FUNCTION durable_hold_new_run() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT SET enable_seqscan = off SET jit = off AS $$
BEGIN
    IF NOT NEW.headers ? 'turn' THEN
        -- A run that follows or replaces gives up its deduplication id when it starts, but the id remains in use.
        -- For a task with unique=True, that id is the hash of the call.
        PERFORM FROM durable_turn AS t
        WHERE t.key IN (
            'deduplication ' || NEW.queue || E'\x1f' || NEW.deduplication_id,
            'deduplication ' || NEW.queue || E'\x1f' || (NEW.headers ->> 'unique_call')
        ) AND t.state <> 'left' AND (
            SELECT w.completed_at IS NULL AND NOT w.headers ? 'after'
            FROM durable_workflow_status AS w
            WHERE w.id = t.workflow_id
        );
        RETURN CASE WHEN NOT FOUND THEN NEW END;
    END IF;
    -- The runs of one statement share their headers, but not their limit keys.
    IF NEW.headers ->> 'turn' = 'limit' THEN
        NEW.headers := NEW.headers || jsonb_build_object('turn', 'limit ' || NEW.limit_key);
    END IF;
    -- A queued run from a fixture has another transaction's id, and already has its turn.
    IF NEW.enqueued_xid = pg_current_xact_id() THEN
        SELECT 'DELAYED', timestamptz '9800-01-01 00:00Z', NULL, NULL, NULL
        INTO NEW.status, NEW.delay_until, NEW.line, NEW.group_line, NEW.enqueued_xid;
    END IF;
    RETURN NEW;
END
$$;

CREATE OR REPLACE TRIGGER durable_hold_new_run BEFORE INSERT ON durable_workflow_status
FOR EACH ROW WHEN (NEW.headers ? 'turn' OR NEW.deduplication_id IS NOT NULL) EXECUTE FUNCTION durable_hold_new_run();
