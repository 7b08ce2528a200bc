-- When a run ends badly, insert the runs that its headers `undo` and `on_failure` describe. This is a trigger because a
-- run can end in any process. It watches `completed_at`, so that claims and other updates skip it.
--
-- Each follow-up starts when the one before it has stopped. They have no parent, so a cancel does not cascade to them. A
-- quarantined run may be resumed, so it is not undone. A stored fork may have the header `undo` of its original, which is
-- why that header names its run. The code that ends the run notifies the workers, after its commit.
--
-- A follow-up runs on its run's app version while that has a worker for the queue, and otherwise on the latest version.
-- Its header `preferred_version` lets maintenance/versions.py move it when workers come and go.
CREATE OR REPLACE FUNCTION durable_insert_follow_ups() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT SET enable_seqscan = off SET jit = off AS $$
DECLARE
    planned jsonb;
    previous text := NEW.id;
    new_id text;
    place bigint;
    new_ids jsonb := '[]';
    new_headers jsonb;
    -- the language, the time zone and the values of DURABLE['CONTEXT'], whose keys are dotted paths
    context jsonb := (
        SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(NEW.headers)
        WHERE key IN ('language', 'timezone') OR strpos(key, '.') > 0
    );
BEGIN
    FOREACH planned IN ARRAY ARRAY[
        CASE WHEN NEW.headers #>> '{undo,run}' = NEW.id AND NEW.status IN ('ERROR', 'CANCELLED') THEN
            NEW.headers -> 'undo' || jsonb_build_object('priority', NEW.priority, 'limit_key', NEW.limit_key)
        END,
        NEW.headers -> 'on_failure'
    ] LOOP
        CONTINUE WHEN planned ->> 'name' IS NULL;
        new_id := gen_random_uuid();
        new_headers := context || coalesce(planned -> 'headers', '{}') || durable_turn_after(previous)
            || jsonb_strip_nulls(jsonb_build_object(
                'follows', NEW.id, 'preferred_version', NEW.app_version, 'min_format', NEW.headers -> 'min_format'
            ));
        place := nextval('durable_line_seq');
        INSERT INTO durable_workflow_status (
            id, name, input, serialization, headers, attributes, status, seq, line, group_line, enqueued_xid,
            queue, partition_key, limit_key, priority, app_version,
            max_attempts, timeout, attempt, claims, awaited, created_at, updated_at
        )
        SELECT
            new_id, p.name, p.input, p.serialization, new_headers, '{}', 'ENQUEUED', place, place, place,
            pg_current_xact_id(), coalesce(p.queue, NEW.queue), coalesce(p.partition_key, NEW.partition_key),
            p.limit_key, coalesce(p.priority, 0), durable_live_version(NEW.app_version, coalesce(p.queue, NEW.queue)),
            coalesce(p.max_attempts, 1), make_interval(secs => p.timeout), 0, 0, false,
            statement_timestamp(), statement_timestamp()
        FROM jsonb_to_record(planned) AS p (
            name text, input text, serialization text, queue text, priority int, partition_key text,
            limit_key text, max_attempts int, timeout float8
        );
        previous := new_id;
        new_ids := new_ids || to_jsonb(new_id);
    END LOOP;
    IF new_ids <> '[]' THEN
        UPDATE durable_workflow_status
        SET headers = headers || jsonb_build_object('follow_ups', coalesce(headers -> 'follow_ups', '[]') || new_ids)
        WHERE id = NEW.id;
    END IF;
    RETURN NULL;
END
$$;

-- Triggers fire in the order of their names, and this one updates its own row. A trigger that came after it, such as
-- that of pg_repack, would see that update first, and then take the older row for the newest.
CREATE OR REPLACE TRIGGER zz_durable_insert_follow_ups AFTER UPDATE OF completed_at ON durable_workflow_status
FOR EACH ROW WHEN (
    NEW.headers ?| '{undo,on_failure}' AND NEW.completed_at IS NOT NULL AND NEW.status NOT IN ('SUCCESS', OLD.status)
)
EXECUTE FUNCTION durable_insert_follow_ups();

-- A database may have the trigger without that prefix.
DROP TRIGGER IF EXISTS durable_insert_follow_ups ON durable_workflow_status;
