-- Keep durable_turn up to date, so that runs take turns. See docs/adr/0011-turns.md.
--
-- A run with the header `turn` has a place in that table until it has stopped: it has ended and no worker executes its
-- body, or it was deleted. The run cannot enter the queue while that place is 'waiting'. These triggers apply to every
-- statement that changes a run, and never touch another run's rows.
-- Sequential scans are disabled because a session keeps its plans, and the table is usually empty when they are made.
CREATE OR REPLACE FUNCTION durable_track_turn() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT SET enable_seqscan = off SET jit = off AS $$
DECLARE
    had_place boolean := TG_OP <> 'INSERT' AND OLD.headers ? 'turn'
        AND (OLD.completed_at IS NULL OR OLD.executor_id IS NOT NULL);
    needs_place boolean := TG_OP <> 'DELETE' AND (NEW.completed_at IS NULL OR NEW.executor_id IS NOT NULL);
BEGIN
    IF had_place AND NOT needs_place THEN
        UPDATE durable_turn SET state = 'left', change_seq = nextval('durable_line_seq') WHERE workflow_id = OLD.id;
    ELSIF needs_place AND NOT had_place THEN
        INSERT INTO durable_turn (workflow_id, key, state, position, change_seq)
        VALUES (
            NEW.id, NEW.headers ->> 'turn',
            -- A run that gets the header while it is under way is not stopped.
            CASE
                WHEN TG_OP = 'UPDATE' AND OLD.headers ? 'turn' OR TG_OP = 'INSERT' AND NEW.status = 'DELAYED'
                    THEN 'waiting'
                ELSE 'current'
            END,
            coalesce(NEW.seq, nextval('durable_line_seq')) - CASE WHEN NEW.headers ? 'after' THEN 1::bigint << 62 ELSE 0 END,
            nextval('durable_line_seq')
        )
        ON CONFLICT (workflow_id, key) DO UPDATE
            SET state = excluded.state, position = excluded.position, change_seq = excluded.change_seq
            -- Any other row has just been restored from a dump, before its run.
            WHERE durable_turn.state = 'left';
    END IF;
    IF TG_OP = 'UPDATE' AND NEW.status = 'ENQUEUED' THEN
        -- Under REPEATABLE READ, an update fails if the run has got its turn since the snapshot. A read would miss that.
        UPDATE durable_turn SET change_seq = nextval('durable_line_seq')
        WHERE workflow_id = NEW.id AND state || '' = 'waiting';
        IF FOUND THEN
            SELECT 'DELAYED', timestamptz '9800-01-01 00:00Z', NULL, NULL, NULL
            INTO NEW.status, NEW.delay_until, NEW.line, NEW.group_line, NEW.enqueued_xid;
        END IF;
    ELSIF TG_OP = 'UPDATE' AND NEW.status = 'PENDING' AND starts_with(NEW.headers ->> 'turn', 'deduplication ') THEN
        NEW.deduplication_id := NULL;
    END IF;
    RETURN NEW;
END
$$;

-- Not BEFORE, which would also fire for the rows that ON CONFLICT skips.
CREATE OR REPLACE TRIGGER durable_turn_on_insert AFTER INSERT ON durable_workflow_status
FOR EACH ROW WHEN (NEW.headers ? 'turn') EXECUTE FUNCTION durable_track_turn();

-- Triggers fire in the order of their names, so this one sees only the claims that durable_check_format has allowed.
CREATE OR REPLACE TRIGGER durable_turn_on_update BEFORE UPDATE OF status, executor_id, headers ON durable_workflow_status
FOR EACH ROW WHEN (NEW.headers ? 'turn') EXECUTE FUNCTION durable_track_turn();

CREATE OR REPLACE TRIGGER durable_turn_on_delete AFTER DELETE ON durable_workflow_status
FOR EACH ROW WHEN (OLD.headers ? 'turn') EXECUTE FUNCTION durable_track_turn();
