-- Replace the function that keeps durable_turn up to date. 0023_turn_triggers explains it.
SELECT set_config('search_path', relnamespace::regnamespace::text, true)
FROM pg_class WHERE oid = 'durable_workflow_status'::regclass;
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
            SELECT 'DELAYED', timestamptz '9800-01-01 00:00Z', NULL, NULL, NULL, NULL
            INTO NEW.status, NEW.delay_until, NEW.line, NEW.group_line, NEW.enqueued_xid, NEW.arrival;
        END IF;
    ELSIF TG_OP = 'UPDATE' AND NEW.status = 'PENDING' AND starts_with(NEW.headers ->> 'turn', 'deduplication ') THEN
        NEW.deduplication_id := NULL;
    END IF;
    RETURN NEW;
END
$$
