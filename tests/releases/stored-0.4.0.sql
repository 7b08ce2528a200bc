SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
CREATE FUNCTION public.durable_check_format() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'public'
    AS $$
DECLARE
    required int := greatest((OLD.headers ->> 'min_format')::int, CASE
        WHEN OLD.limit_key IS NULL THEN 0
        WHEN OLD.limit_key IN (SELECT h.key FROM durable_limit_hold AS h WHERE h.until > statement_timestamp()) THEN 3
        WHEN (SELECT l.pattern FROM (SELECT chosen.*, chosen.xmin AS written_by
FROM durable_limit AS chosen
WHERE chosen.key = CASE WHEN NOT EXISTS (SELECT FROM durable_limit AS p WHERE p.pattern) THEN OLD.limit_key ELSE coalesce(
    (SELECT own.key FROM durable_limit AS own WHERE own.key = OLD.limit_key),
    (
        SELECT left(OLD.limit_key, max(length(p.key)) - 1) || '*'
        FROM durable_limit AS p
        WHERE p.pattern AND starts_with(OLD.limit_key, left(p.key, -1))
    )
) END
LIMIT 1) AS l) THEN 3
        ELSE 0
    END);
    retry_at timestamptz := clock_timestamp()
        + least(greatest((clock_timestamp() - OLD.created_at) / 10, interval '5 seconds'), interval '10 minutes');
BEGIN
    IF required = 0 OR EXISTS (SELECT FROM durable_executor AS e WHERE e.id = NEW.executor_id AND e.format >= required) THEN
        RETURN NEW;
    ELSIF NOT EXISTS (SELECT FROM durable_executor AS e WHERE e.id = NEW.executor_id) THEN
        RETURN NULL;
    ELSIF EXISTS (
        SELECT FROM durable_executor AS e
        WHERE e.format >= required AND e.is_worker AND e.lease_expires_at > clock_timestamp()
            AND (e.queues = '[]' OR e.queues ? OLD.queue) AND NOT e.excluded_queues ? OLD.queue
            AND coalesce(e.app_version = OLD.app_version, true)
    ) THEN
        RETURN NULL;
    ELSIF OLD.status = 'WAITING' THEN
        UPDATE durable_workflow_status SET wake_at = retry_at, updated_at = clock_timestamp() WHERE id = OLD.id;
    ELSE
        UPDATE durable_workflow_status
        SET status = 'DELAYED', delay_until = retry_at, line = NULL, group_line = NULL, enqueued_xid = NULL, arrival = NULL, updated_at = clock_timestamp(), error = json_build_object(
            'type', 'django_durable.exceptions.UnknownSerialization',
            'message', 'this run requires a worker with a newer release of django_durable'
        )::text
        WHERE id = OLD.id;
    END IF;
    RETURN NULL;
END
$$;
CREATE FUNCTION public.durable_check_identifier(kind text, value text) RETURNS void
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'public'
    AS $_$
DECLARE
    space CONSTANT text := '[ \u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]';
BEGIN
    IF value IS NULL OR btrim(value) = '' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = kind || ' must not be empty';
    ELSIF value !~ ('[^\u0001-\u0020\u007f-\u00a0\u00ad\u034f\u0600-\u0605\u061c\u06dd\u070f\u0890\u0891\u08e2\u115f'
        '\u1160\u1680\u17b4\u17b5\u180b-\u180f\u2000-\u200f\u2028-\u202f\u205f-\u2064\u2066-\u206f\u2800\u3000\u3164'
        '\ufe00-\ufe0f\ufeff\uffa0\ufff9-\ufffb\U000110bd\U000110cd\U00013430-\U0001343f\U0001bca0-\U0001bca3'
        '\U0001d173-\U0001d17a\U000e0001\U000e0020-\U000e007f\U000e0100-\U000e01ef]') THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = kind || ' must contain a visible character';
    ELSIF octet_length(value) > 255 THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = kind || ' takes ' || octet_length(value) || ' bytes, and 255 is the limit';
    ELSIF value ~ '[\u0001-\u001f\u007f-\u009f\u2028\u2029]' OR value ~ ('^' || space || '|' || space || '$') THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = kind || ' must not contain control characters or line breaks, nor begin or end with white space';
    END IF;
END
$_$;
CREATE FUNCTION public.durable_check_json(what text, value text) RETURNS void
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'public'
    AS $_$
DECLARE
    brackets text;
    inner_ones_gone text;
BEGIN
    IF octet_length(value) > 8388608 THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = what || ' takes ' || octet_length(value) || ' bytes, and 8388608 is the limit: store it elsewhere';
    ELSIF value ~ '[{,]\s*"(\$|\\u0024)"\s*:' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = what || ' must not have the key "$", which marks types that JSON lacks: rename it';
    ELSIF length(value) - length(translate(value, '[{', '')) > 500 THEN
        brackets := regexp_replace(regexp_replace(value, '"([^"\\]|\\.)*"', '', 'g'), '[^][{}]+', '', 'g');
        FOR level IN 1..500 LOOP
            inner_ones_gone := replace(replace(brackets, '[]', ''), '{}', '');
            EXIT WHEN inner_ones_gone = brackets;
            brackets := inner_ones_gone;
        END LOOP;
        IF brackets <> '' THEN
            RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
                MESSAGE = what || ' is nested deeper than 500 levels';
        END IF;
    END IF;
END
$_$;
CREATE FUNCTION public.durable_enqueue(name text, queue text DEFAULT 'default'::text, args json DEFAULT '[]'::json, kwargs json DEFAULT '{}'::json, id text DEFAULT NULL::text, priority integer DEFAULT 0, delay interval DEFAULT NULL::interval, partition_key text DEFAULT NULL::text, limit_key text DEFAULT NULL::text, deduplication_id text DEFAULT NULL::text, timeout interval DEFAULT NULL::interval, max_attempts integer DEFAULT 1, app_version text DEFAULT NULL::text, attributes jsonb DEFAULT '{}'::jsonb) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'public'
    AS $_$
#variable_conflict use_column
DECLARE
    new_id text := coalesce($5, gen_random_uuid()::text);
    found_name text;
BEGIN
    PERFORM durable_check_identifier('workflow name', $1);
    PERFORM durable_check_identifier('queue name', $2);
    PERFORM durable_check_identifier('run id', new_id);
    PERFORM durable_check_identifier(optional.kind, optional.value)
    FROM (VALUES ('partition_key', $8), ('limit_key', $9), ('deduplication_id', $10), ('app version', $13))
        AS optional (kind, value)
    WHERE optional.value IS NOT NULL;
    IF $3 IS NULL OR json_typeof($3) <> 'array' OR $4 IS NULL OR json_typeof($4) <> 'object' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = 'args must be a JSON array and kwargs a JSON object';
    ELSIF $7 NOT BETWEEN interval '0' AND interval '36525 days' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = 'delay must lie between 0 and 36525 days';
    ELSIF $11 <= interval '0' OR $11 > interval '36525 days' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = 'timeout must be longer than zero, and at most 36525 days';
    ELSIF $6 IS NULL OR $6 NOT BETWEEN -100 AND 100 THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = 'priority must lie between -100 and 100';
    ELSIF $12 IS NULL OR $12 < 1 THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = 'max_attempts must be above 0';
    ELSIF $14 IS NULL OR jsonb_typeof($14) <> 'object' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = 'attributes must be a JSON object';
    END IF;
    PERFORM durable_check_json('args', $3::text), durable_check_json('kwargs', $4::text);
    WITH given AS (
        SELECT
            new_id AS id, name, queue, priority, partition_key, limit_key, deduplication_id, timeout, max_attempts,
            app_version, attributes, '{"args": ' || args::text || ', "kwargs": ' || kwargs::text || '}' AS input,
            statement_timestamp() + make_interval(secs => extract(epoch FROM delay)::float8) AS due,
            'json' AS serialization, '{}'::jsonb AS headers, NULL AS forked_from, NULL AS parent_id, NULL::int AS parent_step, NULL AS schedule_name, NULL::timestamptz AS deadline,
NULL::timestamptz AS expires_at
    )
    INSERT INTO durable_workflow_status (
    status, seq, line, group_line, enqueued_xid, delay_until, attempt, claims, awaited, created_at, updated_at,
    id, name, queue, priority, partition_key, limit_key, deduplication_id, app_version, max_attempts, expires_at,
    timeout, deadline, input, serialization, parent_id, parent_step, forked_from, schedule_name, attributes, headers
)
SELECT
    CASE WHEN seq IS NULL THEN 'DELAYED' ELSE 'ENQUEUED' END, seq, seq, seq,
    CASE WHEN seq IS NOT NULL THEN pg_current_xact_id() END, CASE WHEN seq IS NULL THEN due END,
    0, 0, false, statement_timestamp(), statement_timestamp(),
    id, name, queue, priority, partition_key, limit_key, deduplication_id, app_version, max_attempts, expires_at,
    timeout, deadline, input, serialization, parent_id, parent_step, forked_from, schedule_name, attributes, headers
FROM (
    SELECT given.*, CASE WHEN given.due > statement_timestamp() THEN NULL ELSE nextval('durable_line_seq') END AS seq
    FROM given
) AS numbered
    ON CONFLICT DO NOTHING;
    IF FOUND THEN
        PERFORM pg_notify('durable_line', CASE WHEN $7 IS NULL THEN 'ready ' || $2 ELSE 'runs and timers' END);
        PERFORM pg_notify('durable_line', '');
        RETURN new_id;
    END IF;
    SELECT w.name INTO found_name FROM durable_workflow_status AS w WHERE w.id = new_id;
    IF found_name = $1 THEN
        RETURN new_id;
    ELSIF found_name IS NOT NULL THEN
        RAISE EXCEPTION USING ERRCODE = 'unique_violation',
            MESSAGE = 'run id ' || new_id || ' already belongs to a run of ' || found_name;
    END IF;
    RAISE EXCEPTION USING ERRCODE = 'unique_violation',
        MESSAGE = 'queue ' || $2 || ' already has an unfinished run with deduplication_id ' || coalesce($10, '');
END
$_$;
CREATE FUNCTION public.durable_hold_new_run() RETURNS trigger
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET search_path TO 'public'
    AS $$
BEGIN
    IF NOT NEW.headers ? 'turn' THEN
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
    IF NEW.headers ->> 'turn' = 'limit' THEN
        NEW.headers := NEW.headers || jsonb_build_object('turn', 'limit ' || NEW.limit_key);
    END IF;
    IF NEW.enqueued_xid = pg_current_xact_id() THEN
        SELECT 'DELAYED', timestamptz '9800-01-01 00:00Z', NULL, NULL, NULL, NULL
INTO NEW.status, NEW.delay_until, NEW.line, NEW.group_line, NEW.enqueued_xid, NEW.arrival;
    END IF;
    RETURN NEW;
END
$$;
CREATE FUNCTION public.durable_insert_follow_ups() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'public'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
    planned jsonb;
    previous text := NEW.id;
    new_id text;
    place bigint;
    new_ids jsonb := '[]';
    new_headers jsonb;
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
            || jsonb_build_object('follows', NEW.id, 'min_format', NEW.headers -> 'min_format')
            || jsonb_strip_nulls(jsonb_build_object('preferred_version', NEW.app_version));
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
CREATE FUNCTION public.durable_keep_undone() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'public'
    AS $$
BEGIN
    IF OLD.headers #>> '{undo,run}' = OLD.id AND OLD.status IN ('ERROR', 'CANCELLED') THEN
        RETURN NULL;
    END IF;
    RETURN NEW;
END
$$;
CREATE FUNCTION public.durable_live_version(version text, queue text) RETURNS text
    LANGUAGE sql STABLE STRICT
    SET search_path TO 'public'
    AS $$
    SELECT e.app_version
    FROM durable_executor AS e
    WHERE e.app_version = version AND e.is_worker AND e.lease_expires_at > statement_timestamp()
        AND (e.queues = '[]' OR e.queues ? queue) AND NOT e.excluded_queues ? queue
    LIMIT 1
$$;
CREATE FUNCTION public.durable_register_first_format() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'public'
    AS $$
BEGIN
    NEW.format := 1;
    NEW.is_worker := true;
    RETURN NEW;
END
$$;
CREATE FUNCTION public.durable_schedule_changed() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'public'
    AS $$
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
CREATE FUNCTION public.durable_send(workflow_id text, message json, topic text DEFAULT ''::text, idempotency_key text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'public'
    AS $_$
#variable_conflict use_column
DECLARE
    sent boolean;
BEGIN
    PERFORM FROM durable_workflow_status AS w WHERE w.id = $1 FOR KEY SHARE;
    IF NOT FOUND THEN
        RAISE EXCEPTION USING ERRCODE = 'no_data_found', MESSAGE = 'no run has the id ' || coalesce($1, 'null');
    ELSIF $2 IS NULL THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = 'the message must be JSON';
    END IF;
    PERFORM durable_check_json('the message', $2::text);
    PERFORM durable_check_identifier(optional.kind, optional.value)
    FROM (VALUES ('topic', nullif($3, '')), ('idempotency key', $4)) AS optional (kind, value)
    WHERE optional.value IS NOT NULL;
    INSERT INTO durable_message (workflow_id, topic, payload, serialization, idempotency_key, sent_at)
    VALUES ($1, coalesce($3, ''), $2::text, 'json', $4, clock_timestamp())
    ON CONFLICT DO NOTHING;
    sent := FOUND;
    UPDATE durable_workflow_status AS w
    SET wake_at = clock_timestamp(), updated_at = clock_timestamp()
    WHERE sent AND w.id = $1 AND w.status = 'WAITING' AND w.wait_topic IN ('message ' || coalesce($3, ''), 'any');
    IF FOUND THEN
        PERFORM pg_notify('durable_line', 'runs and timers');
        PERFORM pg_notify('durable_line', '');
    END IF;
    RETURN sent;
END
$_$;
CREATE FUNCTION public.durable_server_id() RETURNS bigint
    LANGUAGE plpgsql STABLE
    AS $$
BEGIN
    IF has_function_privilege('pg_postmaster_start_time()'::regprocedure, 'EXECUTE') THEN
        RETURN (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint;
    ELSIF has_function_privilege('pg_current_wal_lsn()'::regprocedure, 'EXECUTE')
        AND has_function_privilege('pg_walfile_name(pg_lsn)'::regprocedure, 'EXECUTE') AND NOT pg_is_in_recovery() THEN
        RETURN ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
    END IF;
    RETURN 1;
END
$$;
CREATE FUNCTION public.durable_track_turn() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'public'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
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
            WHERE durable_turn.state = 'left';
    END IF;
    IF TG_OP = 'UPDATE' AND NEW.status = 'ENQUEUED' THEN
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
$$;
CREATE FUNCTION public.durable_turn_after(other text) RETURNS jsonb
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET search_path TO 'public'
    AS $$
BEGIN
    UPDATE durable_workflow_status AS w
    SET headers = w.headers || jsonb_build_object('turn', 'run ' || w.id)
    WHERE w.id = other AND NOT w.headers ? 'turn' AND (w.completed_at IS NULL OR w.executor_id IS NOT NULL);
    RETURN coalesce(
        (
            SELECT jsonb_build_object('turn', w.headers -> 'turn', 'after', w.id)
            FROM durable_workflow_status AS w
            WHERE w.id = other AND w.headers ? 'turn'
                AND (w.completed_at IS NULL OR num_nonnulls(w.executor_id, w.last_executor) > 0)
        ),
        '{}'
    );
END
$$;
CREATE TABLE public.django_migrations (
    id bigint NOT NULL,
    app character varying(255) NOT NULL,
    name character varying(255) NOT NULL,
    applied timestamp with time zone NOT NULL
);
ALTER TABLE public.django_migrations ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.django_migrations_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.durable_app_version (
    name text NOT NULL,
    registered_at timestamp with time zone NOT NULL,
    promoted_at timestamp with time zone NOT NULL
);
COMMENT ON COLUMN public.durable_app_version.promoted_at IS 'Decides which version is the latest';
CREATE TABLE public.durable_workflow_status (
    id text NOT NULL,
    name text NOT NULL,
    status text NOT NULL,
    queue text NOT NULL,
    priority smallint NOT NULL,
    rank smallint GENERATED ALWAYS AS ((priority * '-1'::integer)) STORED,
    seq bigint,
    line bigint,
    group_line bigint,
    enqueued_xid xid8,
    arrival bigint,
    partition_key text,
    limit_key text,
    group_key text GENERATED ALWAYS AS (COALESCE(('p:'::text || partition_key), ('k:'::text || limit_key), ''::text)) STORED,
    deduplication_id text,
    app_version text,
    attempt integer NOT NULL,
    max_attempts integer NOT NULL,
    claims integer NOT NULL,
    claim_token uuid,
    claim_seq bigint,
    created_at timestamp with time zone NOT NULL,
    updated_at timestamp with time zone NOT NULL,
    delay_until timestamp with time zone,
    expires_at timestamp with time zone,
    started_at timestamp with time zone,
    completed_at timestamp with time zone,
    timeout interval,
    deadline timestamp with time zone,
    wake_at timestamp with time zone,
    wait_topic text,
    input text NOT NULL,
    output text,
    error text,
    serialization text NOT NULL,
    parent_step integer,
    forked_from text,
    schedule_name text,
    attributes jsonb NOT NULL,
    headers jsonb NOT NULL,
    awaited boolean NOT NULL,
    executor_id uuid,
    parent_id text,
    wait_topics text[],
    failed_attempts jsonb,
    last_executor uuid,
    cancelled_claim uuid,
    deadline_before_claim timestamp with time zone,
    version_before_claim text,
    activity jsonb,
    due_at timestamp with time zone,
    CONSTRAINT durable_completed_when_final CHECK ((((status = ANY (ARRAY['CANCELLED'::text, 'ERROR'::text, 'MAX_RECOVERY_ATTEMPTS_EXCEEDED'::text, 'SUCCESS'::text])) AND (completed_at IS NOT NULL)) OR ((NOT (status = ANY (ARRAY['CANCELLED'::text, 'ERROR'::text, 'MAX_RECOVERY_ATTEMPTS_EXCEEDED'::text, 'SUCCESS'::text]))) AND (completed_at IS NULL)))),
    CONSTRAINT durable_delay_has_an_end CHECK (((NOT (status = 'DELAYED'::text)) OR (delay_until IS NOT NULL))),
    CONSTRAINT durable_id_not_empty CHECK ((NOT (id = ''::text))),
    CONSTRAINT durable_status_known CHECK ((status = ANY (ARRAY['CANCELLED'::text, 'DELAYED'::text, 'ENQUEUED'::text, 'ERROR'::text, 'MAX_RECOVERY_ATTEMPTS_EXCEEDED'::text, 'PENDING'::text, 'SUCCESS'::text, 'WAITING'::text]))),
    CONSTRAINT durable_times_readable CHECK ((((timeout >= '00:00:00'::interval) AND (timeout <= '36525 days'::interval)) AND ((created_at >= '0001-01-03 00:00:00+00'::timestamp with time zone) AND (created_at <= '9899-12-31 00:00:00+00'::timestamp with time zone)) AND ((delay_until >= '0001-01-03 00:00:00+00'::timestamp with time zone) AND (delay_until <= '9899-12-31 00:00:00+00'::timestamp with time zone)) AND ((expires_at >= '0001-01-03 00:00:00+00'::timestamp with time zone) AND (expires_at <= '9899-12-31 00:00:00+00'::timestamp with time zone)) AND ((deadline >= '0001-01-03 00:00:00+00'::timestamp with time zone) AND (deadline <= '9899-12-31 00:00:00+00'::timestamp with time zone)) AND ((wake_at >= '0001-01-03 00:00:00+00'::timestamp with time zone) AND (wake_at <= '9899-12-31 00:00:00+00'::timestamp with time zone))))
)
WITH (autovacuum_vacuum_scale_factor='0.01', autovacuum_vacuum_insert_scale_factor='0.01', autovacuum_vacuum_insert_threshold='1000');
COMMENT ON COLUMN public.durable_workflow_status.name IS 'Registered name of the workflow function';
COMMENT ON COLUMN public.durable_workflow_status.priority IS 'Higher first';
COMMENT ON COLUMN public.durable_workflow_status.seq IS 'Position in the queue, kept after the claim';
COMMENT ON COLUMN public.durable_workflow_status.line IS 'seq while ENQUEUED, else null';
COMMENT ON COLUMN public.durable_workflow_status.group_line IS 'seq while ENQUEUED, else null';
COMMENT ON COLUMN public.durable_workflow_status.enqueued_xid IS 'Transaction that enqueued the row; null unless ENQUEUED';
COMMENT ON COLUMN public.durable_workflow_status.arrival IS 'Order of entering the line; null unless ENQUEUED';
COMMENT ON COLUMN public.durable_workflow_status.group_key IS 'Group used for fair ordering';
COMMENT ON COLUMN public.durable_workflow_status.attempt IS 'Number of failed attempts';
COMMENT ON COLUMN public.durable_workflow_status.claims IS 'Claims since the last restart';
COMMENT ON COLUMN public.durable_workflow_status.claim_seq IS 'Order of claims; null unless it takes a place in limits';
COMMENT ON COLUMN public.durable_workflow_status.expires_at IS 'Cancelled if not started by then';
COMMENT ON COLUMN public.durable_workflow_status.started_at IS 'Last claim';
COMMENT ON COLUMN public.durable_workflow_status.timeout IS 'From the claim';
COMMENT ON COLUMN public.durable_workflow_status.awaited IS 'Whether anything waits for its outcome';
COMMENT ON COLUMN public.durable_workflow_status.wait_topics IS 'Topics of a wait for several things';
COMMENT ON COLUMN public.durable_workflow_status.failed_attempts IS 'Attempts that a retry followed: executor, started_at, error';
COMMENT ON COLUMN public.durable_workflow_status.last_executor IS 'Executor that ran it last, kept after the end';
COMMENT ON COLUMN public.durable_workflow_status.cancelled_claim IS 'Token of a cancelled claim whose code may still be running';
COMMENT ON COLUMN public.durable_workflow_status.deadline_before_claim IS 'Restored if the worker releases the run unstarted';
COMMENT ON COLUMN public.durable_workflow_status.version_before_claim IS 'Restored if the worker releases the run unstarted';
COMMENT ON COLUMN public.durable_workflow_status.activity IS 'Latest commands and recoveries, oldest first: event, at, ...';
COMMENT ON COLUMN public.durable_workflow_status.due_at IS 'When its last delay ended';
CREATE SEQUENCE public.durable_arrival_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.durable_arrival_seq OWNED BY public.durable_workflow_status.arrival;
CREATE TABLE public.durable_celery_chord (
    id text NOT NULL,
    size integer,
    added integer NOT NULL,
    arrived integer NOT NULL,
    is_sent boolean NOT NULL,
    expires_at timestamp with time zone
);
CREATE TABLE public.durable_celery_chordmember (
    id bigint NOT NULL,
    task_id text NOT NULL,
    "position" integer,
    value bytea NOT NULL,
    chord_id text NOT NULL
);
ALTER TABLE public.durable_celery_chordmember ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.durable_celery_chordmember_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.durable_celery_result (
    key text NOT NULL,
    value bytea NOT NULL,
    expires_at timestamp with time zone
);
CREATE SEQUENCE public.durable_claim_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.durable_claim_seq OWNED BY public.durable_workflow_status.claim_seq;
CREATE TABLE public.durable_event (
    key text NOT NULL,
    value text NOT NULL,
    serialization text NOT NULL,
    updated_at timestamp with time zone NOT NULL,
    workflow_id text NOT NULL
);
CREATE TABLE public.durable_event_history (
    key text NOT NULL,
    step integer NOT NULL,
    value text NOT NULL,
    serialization text NOT NULL,
    set_at timestamp with time zone NOT NULL,
    workflow_id text NOT NULL
);
CREATE TABLE public.durable_executor (
    id uuid NOT NULL,
    hostname text NOT NULL,
    pid integer NOT NULL,
    app_version text,
    queues jsonb NOT NULL,
    started_at timestamp with time zone NOT NULL,
    heartbeat_at timestamp with time zone NOT NULL,
    lease_expires_at timestamp with time zone NOT NULL,
    excluded_queues jsonb DEFAULT '[]'::jsonb NOT NULL,
    is_worker boolean NOT NULL,
    format smallint DEFAULT 2 NOT NULL,
    slots integer,
    async_slots integer,
    steps jsonb
);
COMMENT ON COLUMN public.durable_executor.queues IS 'Queues it was narrowed to; empty = all';
COMMENT ON COLUMN public.durable_executor.excluded_queues IS 'Queues it leaves to other workers';
COMMENT ON COLUMN public.durable_executor.is_worker IS 'False for a process that only executes start()';
COMMENT ON COLUMN public.durable_executor.format IS 'Newest format of runs that its release can execute';
COMMENT ON COLUMN public.durable_executor.slots IS 'How many sync runs it can execute at once';
COMMENT ON COLUMN public.durable_executor.async_slots IS 'How many async runs it can execute at once';
COMMENT ON COLUMN public.durable_executor.steps IS 'Long steps at the last heartbeat: run id -> [[number, name, seconds]]';
CREATE TABLE public.durable_limit (
    key text NOT NULL,
    max_running integer,
    max_starts integer,
    "window" interval,
    pattern boolean DEFAULT false NOT NULL,
    CONSTRAINT durable_limit_limits_something CHECK (((max_running IS NOT NULL) OR (max_starts IS NOT NULL))),
    CONSTRAINT durable_limit_max_running_counts CHECK ((max_running >= 1)),
    CONSTRAINT durable_limit_max_starts_counts CHECK ((max_starts >= 1)),
    CONSTRAINT durable_limit_pattern_is_prefix CHECK (((NOT pattern) OR (key ~ '^[^*]*[*]$'::text))),
    CONSTRAINT durable_limit_whole_rate CHECK ((((max_starts IS NULL) AND ("window" IS NULL)) OR ((max_starts IS NOT NULL) AND ("window" IS NOT NULL)))),
    CONSTRAINT durable_limit_window_ends CHECK ((("window" > '00:00:00'::interval) AND ("window" <= '36525 days'::interval)))
);
CREATE TABLE public.durable_limit_hold (
    key text NOT NULL,
    until timestamp with time zone NOT NULL
);
CREATE SEQUENCE public.durable_line_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.durable_line_seq OWNED BY public.durable_workflow_status.seq;
CREATE TABLE public.durable_lost_worker (
    id uuid NOT NULL,
    hostname text NOT NULL,
    pid integer NOT NULL,
    app_version text,
    started_at timestamp with time zone NOT NULL,
    heartbeat_at timestamp with time zone NOT NULL,
    recovered_at timestamp with time zone NOT NULL,
    runs bigint NOT NULL
);
COMMENT ON COLUMN public.durable_lost_worker.runs IS 'How many of its runs were requeued or quarantined';
CREATE TABLE public.durable_message (
    id bigint NOT NULL,
    topic text NOT NULL,
    payload text NOT NULL,
    serialization text NOT NULL,
    idempotency_key text,
    sent_at timestamp with time zone NOT NULL,
    consumed_step integer,
    workflow_id text NOT NULL
);
COMMENT ON COLUMN public.durable_message.consumed_step IS 'Step that received it; null: not yet received';
ALTER TABLE public.durable_message ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.durable_message_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.durable_queue (
    name text NOT NULL,
    concurrency integer,
    worker_concurrency integer,
    rate_limit integer,
    rate_period interval,
    partition_concurrency integer,
    partition_worker_concurrency integer,
    partition_rate_limit integer,
    partition_rate_period interval,
    fair boolean NOT NULL,
    paused_at timestamp with time zone,
    polling_interval double precision,
    waiting_holds_slot boolean NOT NULL,
    code_owned boolean NOT NULL,
    created_at timestamp with time zone NOT NULL,
    updated_at timestamp with time zone NOT NULL,
    CONSTRAINT durable_queue_concurrency_counts CHECK ((concurrency >= 1)),
    CONSTRAINT durable_queue_partition_concurrency_counts CHECK ((partition_concurrency >= 1)),
    CONSTRAINT durable_queue_partition_rate_limit_counts CHECK ((partition_rate_limit >= 1)),
    CONSTRAINT durable_queue_partition_rate_period_ends CHECK (((partition_rate_period > '00:00:00'::interval) AND (partition_rate_period <= '36525 days'::interval))),
    CONSTRAINT durable_queue_partition_worker_concurrency_counts CHECK ((partition_worker_concurrency >= 1)),
    CONSTRAINT durable_queue_polls_at_times CHECK (((polling_interval >= (0.01)::double precision) AND (polling_interval <= (86400.0)::double precision))),
    CONSTRAINT durable_queue_rate_limit_counts CHECK ((rate_limit >= 1)),
    CONSTRAINT durable_queue_rate_period_ends CHECK (((rate_period > '00:00:00'::interval) AND (rate_period <= '36525 days'::interval))),
    CONSTRAINT durable_queue_whole_partition_rate_limit CHECK ((((partition_rate_limit IS NULL) AND (partition_rate_period IS NULL)) OR ((partition_rate_limit IS NOT NULL) AND (partition_rate_period IS NOT NULL)))),
    CONSTRAINT durable_queue_whole_rate_limit CHECK ((((rate_limit IS NULL) AND (rate_period IS NULL)) OR ((rate_limit IS NOT NULL) AND (rate_period IS NOT NULL)))),
    CONSTRAINT durable_queue_worker_concurrency_counts CHECK ((worker_concurrency >= 1))
);
CREATE TABLE public.durable_rate_start (
    id bigint NOT NULL,
    bucket text NOT NULL,
    started_at timestamp with time zone NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.01');
ALTER TABLE public.durable_rate_start ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.durable_rate_start_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.durable_rate_waiter (
    id bigint NOT NULL,
    key text NOT NULL,
    call text NOT NULL,
    workflow_id text,
    step text NOT NULL,
    cost bigint NOT NULL,
    due_at timestamp with time zone NOT NULL
);
COMMENT ON COLUMN public.durable_rate_waiter.call IS 'Identifies the call in every execution of its run';
COMMENT ON COLUMN public.durable_rate_waiter.due_at IS 'When the call asks again';
ALTER TABLE public.durable_rate_waiter ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.durable_rate_waiter_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.durable_schedule (
    name text NOT NULL,
    workflow text NOT NULL,
    queue text,
    cron text,
    "interval" interval,
    zone text NOT NULL,
    input text NOT NULL,
    serialization text NOT NULL,
    catch_up text NOT NULL,
    jitter interval,
    paused_at timestamp with time zone,
    last_fired_at timestamp with time zone,
    problem text,
    code_owned boolean NOT NULL,
    created_at timestamp with time zone NOT NULL,
    updated_at timestamp with time zone NOT NULL,
    next_at timestamp with time zone,
    options jsonb NOT NULL,
    origin timestamp with time zone,
    starts_after timestamp with time zone DEFAULT statement_timestamp() NOT NULL,
    CONSTRAINT durable_schedule_cron_or_interval CHECK ((((cron IS NOT NULL) AND ("interval" IS NULL)) OR ((cron IS NULL) AND ("interval" IS NOT NULL)))),
    CONSTRAINT durable_schedule_next_readable CHECK (((next_at >= '0001-01-03 00:00:00+00'::timestamp with time zone) AND (next_at <= '9899-12-31 00:00:00+00'::timestamp with time zone)))
);
COMMENT ON COLUMN public.durable_schedule.workflow IS 'Registered name of the workflow function';
COMMENT ON COLUMN public.durable_schedule.last_fired_at IS 'Last occurrence with a run';
COMMENT ON COLUMN public.durable_schedule.problem IS 'Why it cannot fire';
COMMENT ON COLUMN public.durable_schedule.next_at IS 'Next occurrence; null: to be worked out by the next worker';
COMMENT ON COLUMN public.durable_schedule.options IS 'Options of each run, as using() takes them; lengths in seconds';
COMMENT ON COLUMN public.durable_schedule.origin IS 'Instant from which the interval counts; null: 1970';
COMMENT ON COLUMN public.durable_schedule.starts_after IS 'When its timing last changed; only later occurrences get a run';
CREATE TABLE public.durable_step_output (
    step integer NOT NULL,
    name text NOT NULL,
    output text,
    error text,
    serialization text NOT NULL,
    child text,
    attempts integer NOT NULL,
    started_at timestamp with time zone NOT NULL,
    completed_at timestamp with time zone NOT NULL,
    workflow_id text NOT NULL,
    key text,
    fingerprints text
)
WITH (autovacuum_vacuum_scale_factor='0.05', autovacuum_vacuum_insert_scale_factor='0.05');
COMMENT ON COLUMN public.durable_step_output.step IS 'Number of the durable call, from 1';
COMMENT ON COLUMN public.durable_step_output.child IS 'Id of the workflow this step started or awaited';
COMMENT ON COLUMN public.durable_step_output.key IS 'Task or key of the call, or null if its number identifies it';
COMMENT ON COLUMN public.durable_step_output.fingerprints IS 'Of an enqueue: hashes of its arguments, as JSON';
CREATE TABLE public.durable_stream_entry (
    key text NOT NULL,
    "position" bigint NOT NULL,
    step integer NOT NULL,
    value text,
    serialization text NOT NULL,
    closes boolean NOT NULL,
    written_at timestamp with time zone NOT NULL,
    workflow_id text NOT NULL
);
CREATE TABLE public.durable_turn (
    workflow_id text NOT NULL,
    key text NOT NULL,
    state text NOT NULL,
    "position" bigint NOT NULL,
    change_seq bigint
)
WITH (autovacuum_vacuum_scale_factor='0.01');
COMMENT ON COLUMN public.durable_turn.key IS 'The runs of one key execute one at a time';
COMMENT ON COLUMN public.durable_turn.state IS 'waiting, current or left';
COMMENT ON COLUMN public.durable_turn."position" IS 'The lowest waiting one is next';
COMMENT ON COLUMN public.durable_turn.change_seq IS 'Order of changes; null once a worker has checked the key';
CREATE TABLE public.durable_undo (
    id bigint NOT NULL,
    step integer NOT NULL,
    step_name text NOT NULL,
    name text NOT NULL,
    key text,
    input text NOT NULL,
    serialization text NOT NULL,
    workflow_id text NOT NULL,
    idempotency_key text
);
COMMENT ON COLUMN public.durable_undo.step IS 'Number of the call to undo';
COMMENT ON COLUMN public.durable_undo.name IS 'Module and name of the step that undoes it';
COMMENT ON COLUMN public.durable_undo.key IS 'The same for all attempts of one call';
COMMENT ON COLUMN public.durable_undo.idempotency_key IS 'Of the call to undo; null before 0.4.0';
ALTER TABLE public.durable_undo ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.durable_undo_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
INSERT INTO public.django_migrations VALUES
	(18, 'durable', '0001_initial', '2026-12-27 21:07:33.989911+00'),
	(19, 'durable', '0002_limits_that_count', '2026-12-27 21:07:34.029997+00'),
	(20, 'durable', '0003_waits_for_several', '2026-12-27 21:07:34.058405+00'),
	(21, 'durable', '0004_rare_ends', '2026-12-27 21:07:34.073927+00'),
	(22, 'durable', '0005_delays_in_seconds', '2026-12-27 21:07:34.078509+00'),
	(23, 'durable', '0006_names_that_show', '2026-12-27 21:07:34.082731+00'),
	(24, 'durable', '0007_attempts_on_record', '2026-12-27 21:07:34.109303+00'),
	(25, 'durable', '0008_workers_tell_what_they_exclude', '2026-12-27 21:07:34.118968+00'),
	(26, 'durable', '0009_find_failures_and_keys', '2026-12-27 21:07:34.197688+00'),
	(27, 'durable', '0010_schedules_that_fire', '2026-12-27 21:07:34.215231+00'),
	(28, 'durable', '0011_keys_of_calls', '2026-12-27 21:07:34.227229+00'),
	(29, 'durable', '0012_places_of_cancelled_runs', '2026-12-27 21:07:34.28177+00'),
	(30, 'durable', '0013_no_arrivals', '2026-12-27 21:07:34.315832+00'),
	(31, 'durable', '0014_rights_of_commands', '2026-12-27 21:07:34.357714+00'),
	(32, 'durable', '0015_one_insert_of_runs', '2026-12-27 21:07:34.362977+00'),
	(33, 'durable', '0016_unstarted_runs_and_workers', '2026-12-27 21:07:34.393682+00'),
	(34, 'durable', '0017_formats', '2026-12-27 21:07:34.434934+00'),
	(35, 'durable', '0018_fingerprints', '2026-12-27 21:07:34.450772+00'),
	(36, 'durable', '0019_identifier_characters', '2026-12-27 21:07:34.453957+00'),
	(37, 'durable', '0020_unique_calls', '2026-12-27 21:07:34.508748+00'),
	(38, 'durable', '0021_schedule_start_times', '2026-12-27 21:07:34.517676+00'),
	(39, 'durable', '0022_activity_and_lost_workers', '2026-12-27 21:07:34.586992+00'),
	(40, 'durable', '0023_turns', '2026-12-27 21:07:34.600769+00'),
	(41, 'durable', '0024_follow_ups', '2026-12-27 21:07:34.624061+00'),
	(42, 'durable', '0025_step_limits', '2026-12-27 21:07:34.640521+00'),
	(43, 'durable', '0026_limit_patterns', '2026-12-27 21:07:34.652057+00'),
	(44, 'durable', '0027_versions_of_follow_ups', '2026-12-27 21:07:34.676083+00'),
	(45, 'durable', '0028_unread_messages_and_follow_ups', '2026-12-27 21:07:34.722731+00'),
	(46, 'durable', '0029_kept_runs', '2026-12-27 21:07:34.740076+00'),
	(47, 'durable', '0030_lighter_run_table', '2026-12-27 21:07:34.859808+00'),
	(48, 'durable', '0031_runs_about_rows', '2026-12-27 21:07:34.875532+00'),
	(49, 'durable', '0032_subjects_of_notifications', '2026-12-27 21:07:34.879033+00'),
	(50, 'durable', '0033_column_comments', '2026-12-27 21:07:34.949214+00'),
	(54, 'durable_celery', '0001_initial', '2026-12-27 21:07:38.289341+00');
INSERT INTO public.durable_celery_chord VALUES
	('6a443588-bf21-4807-b99b-dbc0fa48c015', 3, 0, 1, false, NULL);
INSERT INTO public.durable_celery_chordmember VALUES
	(1, '9310ca01-6511-46ce-8e13-a3e1dbce2f74', 1, '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d7d', '6a443588-bf21-4807-b99b-dbc0fa48c015');
INSERT INTO public.durable_celery_result VALUES
	('celery-task-meta-celery succeeded', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b22737563636565646564225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d32375432313a30373a33382e3433323836362b30303a3030222c20227461736b5f6964223a202263656c65727920737563636565646564227d', '2125-07-21 21:07:38.43513+00'),
	('celery-task-meta-celery failed', '\x7b22737461747573223a20224641494c555245222c2022726573756c74223a207b226578635f74797065223a202256616c75654572726f72222c20226578635f6d657373616765223a205b226661696c6564225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652033362c20696e206465636c696e655c6e2020202072616973652056616c75654572726f72286e616d65295c6e56616c75654572726f723a206661696c65645c6e222c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d32375432313a30373a33382e3434393534372b30303a3030222c20227461736b5f6964223a202263656c657279206661696c6564227d', '2125-07-21 21:07:38.451628+00'),
	('celery-task-meta-celery retrying', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b227265747279696e67225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228277265747279696e6727295c6e222c20226368696c6472656e223a205b5b5b2263656c657279207265747279696e67222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c20227461736b5f6964223a202263656c657279207265747279696e67227d', '2125-07-21 21:07:38.522875+00'),
	('celery-task-meta-15d785bd-14b1-4b40-b0c9-19c0eebf6ac1', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226c696e6b2031225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5b5b2265663532393231332d643732332d346437632d623530632d346536343530333833316239222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a2022323032362d31322d32375432313a30373a33382e3534303132342b30303a3030222c20227461736b5f6964223a202231356437383562642d313462312d346234302d623063392d313963306565626636616331227d', '2125-07-21 21:07:38.541822+00'),
	('celery-task-meta-4809fbca-6b07-4e82-8111-64ef413000d7', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226d656d6265722031225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276d656d626572203127295c6e222c20226368696c6472656e223a205b5b5b2234383039666263612d366230372d346538322d383131312d363465663431333030306437222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c202267726f75705f6964223a202236613434333538382d626632312d343830372d623939622d646263306661343863303135222c20227461736b5f6964223a202234383039666263612d366230372d346538322d383131312d363465663431333030306437227d', '2125-07-21 21:07:38.550655+00'),
	('celery-task-meta-9310ca01-6511-46ce-8e13-a3e1dbce2f74', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d32375432313a30373a33382e3535393832302b30303a3030222c202267726f75705f6964223a202236613434333538382d626632312d343830372d623939622d646263306661343863303135222c20227461736b5f6964223a202239333130636130312d363531312d343663652d386531332d613365316462636532663734227d', '2125-07-21 21:07:38.561284+00'),
	('celery-task-meta-ef529213-d723-4d7c-b50c-4e64503831b9', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226c696e6b2032225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276c696e6b203227295c6e222c20226368696c6472656e223a205b5b5b2265663532393231332d643732332d346437632d623530632d346536343530333833316239222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c2022706172656e745f6964223a202231356437383562642d313462312d346234302d623063392d313963306565626636616331222c20227461736b5f6964223a202265663532393231332d643732332d346437632d623530632d346536343530333833316239227d', '2125-07-21 21:07:38.617408+00'),
	('revoked-celery revoked', '\x', '2026-12-28 00:07:38.653614+00'),
	('celery-task-meta-celery revoked', '\x7b22737461747573223a20225245564f4b4544222c2022726573756c74223a207b226578635f74797065223a20225461736b5265766f6b65644572726f72222c20226578635f6d657373616765223a205b227265766f6b6564225d2c20226578635f6d6f64756c65223a202263656c6572792e657863657074696f6e73227d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a206e756c6c2c2022646174655f646f6e65223a2022323032362d31322d32375432313a30373a33382e3637323035392b30303a3030222c20227461736b5f6964223a202263656c657279207265766f6b6564227d', '2125-07-21 21:07:38.673394+00');
INSERT INTO public.durable_event VALUES
	('stage', '"begun"', 'json', '2026-12-27 21:07:36.689143+00', 'step'),
	('stage', '"begun"', 'json', '2026-12-27 21:07:36.787358+00', 'parked'),
	('stage', '"begun"', 'json', '2026-12-27 21:07:36.940099+00', 'time'),
	('stage', '"begun"', 'json', '2026-12-27 21:07:36.960343+00', 'message'),
	('stage', '"begun"', 'json', '2026-12-27 21:07:36.972624+00', 'timeout'),
	('stage', '"begun"', 'json', '2026-12-27 21:07:36.983731+00', 'children'),
	('stage', '"begun"', 'json', '2026-12-27 21:07:36.994527+00', 'event'),
	('stage', '"begun"', 'json', '2026-12-27 21:07:37.004276+00', 'retry'),
	('stage', '"ended"', 'json', '2026-12-27 21:07:37.063524+00', 'nothing'),
	('stage', '"begun"', 'json', '2026-12-27 21:07:36.915519+00', 'forked'),
	('progress', '0.0', 'json', '2026-12-27 21:07:37.486871+00', 'batch failed'),
	('progress', '0.4', 'json', '2026-12-27 21:07:37.535757+00', 'batch paused'),
	('progress', '0.4', 'json', '2026-12-27 21:07:37.544681+00', 'selected');
INSERT INTO public.durable_event_history VALUES
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:36.689291+00', 'step'),
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:36.787382+00', 'parked'),
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:36.915519+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:36.94011+00', 'time'),
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:36.960354+00', 'message'),
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:36.972634+00', 'timeout'),
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:36.983742+00', 'children'),
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:36.994538+00', 'event'),
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:37.004286+00', 'retry'),
	('stage', 10, '"ended"', 'json', '2026-12-27 21:07:37.063583+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-27 21:07:36.915519+00', 'forked'),
	('progress', 2, '0.0', 'json', '2026-12-27 21:07:37.486893+00', 'batch failed'),
	('progress', 2, '0.4', 'json', '2026-12-27 21:07:37.535774+00', 'batch paused'),
	('progress', 2, '0.4', 'json', '2026-12-27 21:07:37.544699+00', 'selected');
INSERT INTO public.durable_executor VALUES
	('51ffc6a7-cafc-408f-9e8e-96c6d6c8d205', 'released', 13626, NULL, '[]', '2026-12-27 21:07:36.64178+00', '2026-12-27 21:07:36.641781+00', '2026-12-27 21:08:06.641781+00', '[]', true, 4, 10, 1000, NULL);
INSERT INTO public.durable_limit VALUES
	('stripe', 1, 2, '36500 days', false),
	('customer:*', 1, NULL, NULL, true),
	('mail', NULL, 1, '36500 days', false);
INSERT INTO public.durable_limit_hold VALUES
	('held', '2126-12-03 21:07:37.28238+00');
INSERT INTO public.durable_message VALUES
	(1, 'a', '1', 'json', NULL, '2026-12-27 21:07:37.143781+00', 3, 'branches'),
	(2, '', '"yes"', 'json', NULL, '2026-12-27 21:07:37.186745+00', 2, '01a2b954-925e-7e8d-af16-bf4846c29c2d'),
	(3, 'other', '"unread"', 'json', 'once', '2026-12-27 21:07:37.261531+00', NULL, 'time'),
	(4, 'a', '1', 'json', NULL, '2026-12-27 21:07:37.509442+00', 2, 'async');
INSERT INTO public.durable_queue VALUES
	('default', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-27 21:07:35.049107+00', '2026-12-27 21:07:35.049125+00'),
	('mail', 2, NULL, 5, '00:01:00', NULL, NULL, NULL, NULL, true, NULL, NULL, true, false, '2026-12-27 21:07:36.863782+00', '2026-12-27 21:07:36.863799+00'),
	('closed', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-27 21:07:36.868775+00', NULL, true, false, '2026-12-27 21:07:36.86645+00', '2026-12-27 21:07:36.866463+00'),
	('shop', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-27 21:07:37.264406+00', '2026-12-27 21:07:37.264419+00'),
	('rows', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-27 21:07:37.598973+00', '2026-12-27 21:07:37.598988+00'),
	('encrypted', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-27 21:07:37.660875+00', '2026-12-27 21:07:37.660893+00'),
	('celery', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-27 21:07:38.353384+00', '2026-12-27 21:07:38.353398+00');
INSERT INTO public.durable_rate_start VALUES
	(1, 'limitstripe', '2026-12-27 21:07:37.038663+00'),
	(2, 'limitmail', '2026-12-27 21:07:37.365867+00');
INSERT INTO public.durable_rate_waiter VALUES
	(1, 'mail', 'over rate-1-72231043', 'over rate', 'post', 1, '2126-12-03 21:07:37.365866+00'),
	(2, 'held', 'held step-1-72231043', 'held step', 'post', 1, '2126-12-03 21:07:37.28238+00');
INSERT INTO public.durable_schedule VALUES
	('paused', 'stored.report', NULL, '30 2 * * mon', NULL, 'Asia/Tokyo', '{"args":[],"kwargs":{"value":{"$":"timedelta","v":[1,0,0]}}}', 'json', 'latest', '00:01:00', '2026-12-27 21:07:35.098246+00', NULL, NULL, false, '2026-12-27 21:07:35.096245+00', '2026-12-27 21:07:35.096251+00', NULL, '{}', NULL, '2026-12-27 21:07:35.098159+00'),
	('yearly', 'stored.report', NULL, '0 0 1 1 *', NULL, 'UTC', '{"args":["declared"],"kwargs":{}}', 'json', 'latest', NULL, '2026-12-27 21:07:35.105571+00', NULL, NULL, true, '2026-12-27 21:07:35.103596+00', '2026-12-27 21:07:35.103608+00', NULL, '{}', NULL, '2026-12-27 21:07:35.105478+00'),
	('often', 'stored.report', NULL, NULL, '00:00:01', 'UTC', '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', 'json', 'latest', NULL, NULL, '2026-12-27 21:07:36+00', NULL, false, '2026-12-27 21:07:35.092552+00', '2026-12-27 21:07:35.09256+00', '2026-12-27 21:07:37+00', '{"priority": 7}', NULL, '2026-12-27 21:07:35.092771+00');
INSERT INTO public.durable_step_output VALUES
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.688949+00', '2026-12-27 21:07:36.688949+00', 'step', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.694245+00', '2026-12-27 21:07:36.694245+00', 'step', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.69598+00', '2026-12-27 21:07:36.696016+00', 'step', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.702602+00', '2026-12-27 21:07:36.706226+00', 'step', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.709098+00', '2026-12-27 21:07:36.709098+00', 'step', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-27 21:07:36.708491+00', '2026-12-27 21:07:36.711805+00', 'step', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:36.713061+00', '2026-12-27 21:07:36.713298+00', 'step', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.714333+00', '2026-12-27 21:07:36.714334+00', 'step', NULL, NULL),
	(8, 'durable.enqueue', '"step-8"', NULL, 'json', 'step-8', 1, '2026-12-27 21:07:36.719626+00', '2026-12-27 21:07:36.719626+00', 'step', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(9, 'durable.result', '"child"', NULL, 'json', 'step-8', 1, '2026-12-27 21:07:36.737553+00', '2026-12-27 21:07:36.737554+00', 'step', NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.787303+00', '2026-12-27 21:07:36.787303+00', 'parked', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.79249+00', '2026-12-27 21:07:36.79249+00', 'parked', NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.915484+00', '2026-12-27 21:07:36.915484+00', 'nothing', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.917349+00', '2026-12-27 21:07:36.917349+00', 'nothing', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.91914+00', '2026-12-27 21:07:36.919176+00', 'nothing', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.921017+00', '2026-12-27 21:07:36.921087+00', 'nothing', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.923478+00', '2026-12-27 21:07:36.923478+00', 'nothing', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-27 21:07:36.922049+00', '2026-12-27 21:07:36.92511+00', 'nothing', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:36.9263+00', '2026-12-27 21:07:36.926603+00', 'nothing', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.927624+00', '2026-12-27 21:07:36.927625+00', 'nothing', NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-27 21:07:36.931357+00', '2026-12-27 21:07:36.931358+00', 'nothing', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.940089+00', '2026-12-27 21:07:36.940089+00', 'time', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.941076+00', '2026-12-27 21:07:36.941076+00', 'time', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.94181+00', '2026-12-27 21:07:36.941854+00', 'time', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.942544+00', '2026-12-27 21:07:36.942626+00', 'time', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.944839+00', '2026-12-27 21:07:36.944839+00', 'time', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-27 21:07:36.943466+00', '2026-12-27 21:07:36.946375+00', 'time', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:36.947445+00', '2026-12-27 21:07:36.947726+00', 'time', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.948584+00', '2026-12-27 21:07:36.948584+00', 'time', NULL, NULL),
	(8, 'durable.enqueue', '"time-8"', NULL, 'json', 'time-8', 1, '2026-12-27 21:07:36.952609+00', '2026-12-27 21:07:36.952609+00', 'time', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.960332+00', '2026-12-27 21:07:36.960332+00', 'message', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.961291+00', '2026-12-27 21:07:36.961291+00', 'message', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.961964+00', '2026-12-27 21:07:36.961994+00', 'message', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.962673+00', '2026-12-27 21:07:36.96276+00', 'message', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.964503+00', '2026-12-27 21:07:36.964503+00', 'message', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-27 21:07:36.96352+00', '2026-12-27 21:07:36.965579+00', 'message', NULL, NULL),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.338838+00', '2026-12-27 21:07:37.339696+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}'),
	(1, 'record', '"begin 1"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.341708+00', '2026-12-27 21:07:37.341728+00', 'ordered 1', NULL, NULL),
	(1, 'record', '"begin first"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.343819+00', '2026-12-27 21:07:37.343836+00', 'followed', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:36.966476+00', '2026-12-27 21:07:36.966779+00', 'message', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.96788+00', '2026-12-27 21:07:36.96788+00', 'message', NULL, NULL),
	(8, 'durable.enqueue', '"message-8"', NULL, 'json', 'message-8', 1, '2026-12-27 21:07:36.969551+00', '2026-12-27 21:07:36.969552+00', 'message', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.972614+00', '2026-12-27 21:07:36.972614+00', 'timeout', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.973479+00', '2026-12-27 21:07:36.973479+00', 'timeout', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.974071+00', '2026-12-27 21:07:36.974096+00', 'timeout', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.974711+00', '2026-12-27 21:07:36.974786+00', 'timeout', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.976359+00', '2026-12-27 21:07:36.976359+00', 'timeout', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-27 21:07:36.975539+00', '2026-12-27 21:07:36.977414+00', 'timeout', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:36.978308+00', '2026-12-27 21:07:36.978524+00', 'timeout', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.979329+00', '2026-12-27 21:07:36.979329+00', 'timeout', NULL, NULL),
	(8, 'durable.enqueue', '"timeout-8"', NULL, 'json', 'timeout-8', 1, '2026-12-27 21:07:36.980847+00', '2026-12-27 21:07:36.980848+00', 'timeout', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.983721+00', '2026-12-27 21:07:36.983721+00', 'children', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.984607+00', '2026-12-27 21:07:36.984607+00', 'children', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.985261+00', '2026-12-27 21:07:36.985289+00', 'children', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.985896+00', '2026-12-27 21:07:36.985971+00', 'children', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.987538+00', '2026-12-27 21:07:36.987538+00', 'children', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-27 21:07:36.986709+00', '2026-12-27 21:07:36.988571+00', 'children', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:36.989451+00', '2026-12-27 21:07:36.989653+00', 'children', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.990436+00', '2026-12-27 21:07:36.990436+00', 'children', NULL, NULL),
	(8, 'durable.enqueue', '"children-8"', NULL, 'json', 'children-8', 1, '2026-12-27 21:07:36.992007+00', '2026-12-27 21:07:36.992008+00', 'children', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.994516+00', '2026-12-27 21:07:36.994516+00', 'event', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.995291+00', '2026-12-27 21:07:36.995291+00', 'event', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.995818+00', '2026-12-27 21:07:36.995838+00', 'event', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.996363+00', '2026-12-27 21:07:36.996439+00', 'event', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.997751+00', '2026-12-27 21:07:36.997751+00', 'event', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-27 21:07:36.997042+00', '2026-12-27 21:07:36.998612+00', 'event', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:36.999385+00', '2026-12-27 21:07:36.999549+00', 'event', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.000204+00', '2026-12-27 21:07:37.000204+00', 'event', NULL, NULL),
	(8, 'durable.enqueue', '"event-8"', NULL, 'json', 'event-8', 1, '2026-12-27 21:07:37.001548+00', '2026-12-27 21:07:37.001548+00', 'event', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.004266+00', '2026-12-27 21:07:37.004267+00', 'retry', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.004969+00', '2026-12-27 21:07:37.004969+00', 'retry', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.005449+00', '2026-12-27 21:07:37.005468+00', 'retry', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.005952+00', '2026-12-27 21:07:37.006005+00', 'retry', NULL, NULL),
	(1, 'record', '"begin old"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.345853+00', '2026-12-27 21:07:37.345869+00', 'replaced', NULL, NULL),
	(1, 'record', '"begin a 1"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.347852+00', '2026-12-27 21:07:37.347869+00', 'customer a 1', NULL, NULL),
	(1, 'record', '"begin b 1"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.349795+00', '2026-12-27 21:07:37.349813+00', 'customer b 1', NULL, NULL),
	(1, 'post', '"post within rate"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.366667+00', '2026-12-27 21:07:37.366701+00', 'within rate', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.007222+00', '2026-12-27 21:07:37.007223+00', 'retry', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-27 21:07:37.006631+00', '2026-12-27 21:07:37.008178+00', 'retry', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:37.008848+00', '2026-12-27 21:07:37.009007+00', 'retry', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.009635+00', '2026-12-27 21:07:37.009635+00', 'retry', NULL, NULL),
	(8, 'durable.enqueue', '"retry-8"', NULL, 'json', 'retry-8', 1, '2026-12-27 21:07:37.010921+00', '2026-12-27 21:07:37.010921+00', 'retry', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'fetch', '"a 1"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.014351+00', '2026-12-27 21:07:37.014663+00', 'branches', '/branch.1:1', NULL),
	(2, 'fetch', '"b 1"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.014372+00', '2026-12-27 21:07:37.015217+00', 'branches', '/branch.2:1', NULL),
	(1, 'work', '"before"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.0214+00', '2026-12-27 21:07:37.02142+00', 'fails', NULL, NULL),
	(2, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:37.022298+00', '2026-12-27 21:07:37.022511+00', 'fails', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'nothing-8', 1, '2026-12-27 21:07:37.062637+00', '2026-12-27 21:07:37.062638+00', 'nothing', NULL, NULL),
	(10, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.063515+00', '2026-12-27 21:07:37.063515+00', 'nothing', NULL, NULL),
	(11, 'durable.close_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.0643+00', '2026-12-27 21:07:37.0643+00', 'nothing', NULL, NULL),
	(12, 'work', '"last"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.064794+00', '2026-12-27 21:07:37.06482+00', 'nothing', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'time-8', 1, '2026-12-27 21:07:37.068253+00', '2026-12-27 21:07:37.068253+00', 'time', NULL, NULL),
	(10, 'durable.sleep', '1798409257.068716', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.069155+00', '2026-12-27 21:07:37.069155+00', 'time', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'message-8', 1, '2026-12-27 21:07:37.072975+00', '2026-12-27 21:07:37.072975+00', 'message', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'timeout-8', 1, '2026-12-27 21:07:37.077993+00', '2026-12-27 21:07:37.077994+00', 'timeout', NULL, NULL),
	(11, 'durable.recv.timer', '1798409257.080063', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.080574+00', '2026-12-27 21:07:37.080574+00', 'timeout', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'children-8', 1, '2026-12-27 21:07:37.085592+00', '2026-12-27 21:07:37.085593+00', 'children', NULL, NULL),
	(10, 'durable.enqueue', '"child"', NULL, 'json', 'child', 1, '2026-12-27 21:07:37.089645+00', '2026-12-27 21:07:37.089646+00', 'children', NULL, '{"keys": ["18047ee17a8bac731eef"]}'),
	(11, 'durable.enqueue', '"children-11"', NULL, 'json', 'children-11', 1, '2026-12-27 21:07:37.091497+00', '2026-12-27 21:07:37.091498+00', 'children', NULL, '{"keys": ["a0fe835dfdc301b96518"]}'),
	(9, 'durable.result', '"child"', NULL, 'json', 'event-8', 1, '2026-12-27 21:07:37.09749+00', '2026-12-27 21:07:37.097491+00', 'event', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'retry-8', 1, '2026-12-27 21:07:37.102732+00', '2026-12-27 21:07:37.102733+00', 'retry', NULL, NULL);
INSERT INTO public.durable_step_output VALUES
	(-10, 'durable.retries', '{"until": 1798409033.90561, "failures": 1, "outages": 0, "step": "later", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"later\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"later\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 73, in later\\n    raise ConnectionError(name)\\nConnectionError: later\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.104409+00', '2026-12-27 21:07:37.104409+00', 'retry', NULL, NULL),
	(3, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.165581+00', '2026-12-27 21:07:37.165581+00', 'branches', '/branch.1:2', NULL),
	(7, 'fetch', '"a 2"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.166559+00', '2026-12-27 21:07:37.166713+00', 'branches', '/branch.1:4', NULL),
	(1, 'ask', '"ended"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.212434+00', '2026-12-27 21:07:37.21247+00', '01a2b954-925e-7e8d-af16-bf4846c29c2d', '=ended:1', NULL),
	(2, 'durable.recv', '"yes"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.213716+00', '2026-12-27 21:07:37.213716+00', '01a2b954-925e-7e8d-af16-bf4846c29c2d', '=ended:2', NULL),
	(1, 'ask', '"waiting"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.216693+00', '2026-12-27 21:07:37.216725+00', '01a2b954-9266-781b-918d-25f8a2d326a4', '=waiting:1', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.915484+00', '2026-12-27 21:07:36.915484+00', 'forked', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.917349+00', '2026-12-27 21:07:36.917349+00', 'forked', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.91914+00', '2026-12-27 21:07:36.919176+00', 'forked', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.921017+00', '2026-12-27 21:07:36.921087+00', 'forked', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-27 21:07:36.922049+00', '2026-12-27 21:07:36.92511+00', 'forked', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:36.9263+00', '2026-12-27 21:07:36.926603+00', 'forked', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-27 21:07:36.927624+00', '2026-12-27 21:07:36.927625+00', 'forked', NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-27 21:07:36.931357+00', '2026-12-27 21:07:36.931358+00', 'forked', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.304511+00', '2026-12-27 21:07:37.304774+00', 'undone', NULL, '{"undone_with": "undone"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.309884+00', '2026-12-27 21:07:37.311712+00', 'undone', NULL, '{"undone_with": "undone"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.318971+00', '2026-12-27 21:07:37.319137+00', 'undo failed', NULL, '{"undone_with": "undo failed"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.321151+00', '2026-12-27 21:07:37.322064+00', 'undo failed', NULL, '{"undone_with": "undo failed"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.326124+00', '2026-12-27 21:07:37.326246+00', 'undo pending', NULL, '{"undone_with": "undo pending"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.328476+00', '2026-12-27 21:07:37.329493+00', 'undo pending', NULL, '{"undone_with": "undo pending"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.331937+00', '2026-12-27 21:07:37.332056+00', 'bought', NULL, '{"undone_with": "bought"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.333837+00', '2026-12-27 21:07:37.334711+00', 'bought', NULL, '{"undone_with": "bought"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.336878+00', '2026-12-27 21:07:37.336987+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}'),
	(1, 'refund', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.370793+00', '2026-12-27 21:07:37.370821+00', '7915917f-4974-4a74-aa9b-229122bf069b', NULL, NULL),
	(2, 'release', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.371603+00', '2026-12-27 21:07:37.371662+00', '7915917f-4974-4a74-aa9b-229122bf069b', NULL, NULL),
	(1, 'refund', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:37.375712+00', '2026-12-27 21:07:37.375974+00', '986295dc-d5e0-489c-a6e5-ed122a61b386', NULL, NULL),
	(1, 'record', '"close undone"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.39284+00', '2026-12-27 21:07:37.392874+00', '2289fc2d-6605-4a5a-b9b4-3be1aaf623c8', NULL, NULL),
	(1, 'record', '"close undo failed"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.396652+00', '2026-12-27 21:07:37.39668+00', '2055e9b4-4215-4dd7-9f2c-509ba8a774b2', NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 0, "is_done": false, "after": null, "last": 10}', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.483711+00', '2026-12-27 21:07:37.48824+00', 'batch failed', NULL, NULL),
	(2, 'increment', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"django_durable/workflows/steps/attempts.py\", line 109, in attempt\n    return self.invoke(), None\n           ^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/batches.py\", line 232, in invoke\n    return self.call_atomically()\n           ^^^^^^^^^^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/call.py\", line 204, in call_atomically\n    with running_step(step):\n  File \"django_durable/workflows/runtime/context.py\", line 127, in __enter__\n    interrupt(self._step, \"before\")\n  File \"django_durable/testing/faults.py\", line 156, in interrupt\n    raise fault\nValueError: bad row\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:37.490777+00', '2026-12-27 21:07:37.491094+00', 'batch failed', NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 2, "last": 5}', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.529485+00', '2026-12-27 21:07:37.536544+00', 'batch paused', NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 12, "last": null}', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.540847+00', '2026-12-27 21:07:37.545409+00', 'selected', NULL, NULL),
	(1, 'quote', '"quote first"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.54929+00', '2026-12-27 21:07:37.549462+00', 'async', NULL, NULL),
	(2, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.551264+00', '2026-12-27 21:07:37.551264+00', 'async', '/branch.1:1', NULL),
	(6, 'quote', '"quote a"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.552222+00', '2026-12-27 21:07:37.55239+00', 'async', '/branch.1:3', NULL),
	(1, 'durable.now', '"2026-12-27T21:07:37.555574+00:00"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.55604+00', '2026-12-27 21:07:37.55604+00', 'snoozed', NULL, NULL),
	(2, 'durable.uuid4', '"63048dc1-2c75-4578-8dfe-9e025bcee167"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.5566+00', '2026-12-27 21:07:37.5566+00', 'snoozed', NULL, NULL),
	(3, 'durable.random', '0.768618221530386', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.557126+00', '2026-12-27 21:07:37.557126+00', 'snoozed', NULL, NULL),
	(4, 'record', '"2026-12-27 21:07:37.555574+00:00 63048dc1-2c75-4578-8dfe-9e025bcee167 0.768618221530386"', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.557613+00', '2026-12-27 21:07:37.557639+00', 'snoozed', NULL, NULL),
	(-5, 'durable.retries', '{"until": 1798409257.558026, "failures": 0, "outages": 0, "step": "poll", "max_attempts": 1, "errors": []}', NULL, 'json', NULL, 0, '2026-12-27 21:07:37.558752+00', '2026-12-27 21:07:37.558752+00', 'snoozed', NULL, NULL),
	(2, 'durable.recv.timer', '1798409257.564708', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.565227+00', '2026-12-27 21:07:37.565228+00', '01a2b954-93a9-71f3-8507-650ea61a39c0', NULL, NULL),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.626175+00', '2026-12-27 21:07:37.627365+00', 'about Order', NULL, '{"undone_with": "about Order"}'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.629792+00', '2026-12-27 21:07:37.630822+00', 'about RushOrder', NULL, '{"undone_with": "about RushOrder"}'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.633103+00', '2026-12-27 21:07:37.634107+00', 'about Place', NULL, '{"undone_with": "about Place"}'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.636367+00', '2026-12-27 21:07:37.637368+00', 'about Restaurant', NULL, '{"undone_with": "about Restaurant"}'),
	(-1, 'durable.retries', '{"until": 1798409238.7376869, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrMX4Z77wLn1BdZiJrMHmP0lw_sg3ky6pQPFFVma4L9ju1GZeAr8WHcBn4AZosc3ForidGekIgr4bKWeBlNzgwc0nPlOVG6HSno6CiUwoxnbR1cy0yKxJMxrDTEflrZ1ewR4Gdk6cPoiVegrJ5UGvrArogJfNkeFhVQeSWK_ZFkUFJNnPCGRVVCGWACEf9CLFJ0xURRaBXAyT87ogCLrpetc8iTNrK1c9Xo8Z1dVqSNlS_-HsmmhaYRICt6okHHPR_NfZBPLmM9ETsEVq3uhbPA5EE5OQ7xBcHIfaYbR5OBEc-un6qeHhdNDRbU5vpPNFKKs8Xcq3Sr9oLlTmyZq0QF2uB9rpNNwJp3KEytNdKWrtpMRbooYL4n6W_9c8zJYDBa7V4oRBE2qfspMqunnGcQhdx3sTTXpKCHGLzW6RV1keFIG7qJWtfrwmmNKYJqDbcFLyyi5-hA89Cx76Hocb-igq0EC44Mu195VX3LwqMh8wNF473FG4lOENQX1a4j6u3d9JNJBu3bJJ8I19x8uegWV7GknssDAUh7isE6blIIBWlGqiM3TfuvQhUA7j56WP_mdv7Hsk4bP_uAoFgOHpYdgDhRhtlIjxt0x_ygJ3SanCTMqk7oCoPmsf79HRgx2X53FwdwJS_xfnI3DnZf97zoMmFeI2yAf3OKBbCASInU7W62QS-WCrj3b_hHzAZITQ9d3iQeLBk-pqJ_b6yNhWJ7mfWrXpw8Ikn6l8DZ3z5aj9QIdkYPxL4y_B_wMc4UubS7JT0XKTfLzrwbp1GdESWznc1WLiu5paBJUe06pItRkb9YbV0rUdhPSlqOZ0iTuND5LRnMaWAH39z3vxU7oMjIU74Pt4MM2-H4lyWgk5b250cXu7fED9KqUiAkTi1S1bjLJBf-jBgEDLE0nBXRK6SUPVU34Ian_5NTLIX1zaZ6Xg-U8QD7e8PjeXwxAN1-ndXycOHg8jGqSJa0lGLQze2K-PkkD04k7i1pgcZtx5o4HDz_bQKsVDQUE-Wddlv4mFihAGYb7J-3e9lcpWHIAKBMUKxLg==\"}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.680199+00', '2026-12-27 21:07:37.680199+00', 'encrypted', NULL, NULL),
	(-1, 'durable.retries', '{"until": 1798409028.9427555, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrMX4Z-uN44xT9W3nWWxO0yTjtpxFM8rYy4IqSMYGrgbtNq8XMt2RYjf8DjjaFNpynyvuZamrEkK71yP2lc9dbSDMozZbLno5R1byotUDvxmwcEXuUVscsvGQKd4Qxp5eTz45O69y9URdk0XmVern5vOTLNZZZukehTQClt4Yv9PuB062dWrMR7_7_HMJaNvi4GudU_3nuGUuy3MX9OQVRwRMglgf5C_Nn9xCC4lIFze5UZwbYMMW-lhpZf2QGQXlqogHyQmW9iGi6jMEmKSQb50zAd_kfgZl3LPi83FsCGbMbbYWpHLEGEKy9dJQMpoR_AlG0Sp25XvJX0W-lFpTl7NKv_KvgxAsJwGIzpUmdb_Rbn2yz_DE-EeZEIWYzyYge5wOnx6v7jOgmUradiroLuyNaUfubMaic4eVRoSWUCv8_to7SNjRhi2uZz4awJIxkiAyzQcNjVTFj_TVdY10zSxIm_J0oZ14vhpKFQykh0jUMqJHY3Mvg4UKRDPtnvMjRI0DhtgFjxy2EfCneH2JU2j54SPDw0u7Ju2driW7Matq7Y2ouHRnEKmKXQu2hSCY1JWpOW92w7b1J006fq8NYyI-l2heK2EU9KUUaATGCpnUZCMJVBM1v_rx7MMvH1AJBrUF2E1hyghHo97TEvK7LUbP9QWrwOd64AhcjrkPBkwmO13lt_ixat2QIbQaAk39xLOeiO8t0fRWowiM2vYbB_Mkj14XlDmv_69DI5-Dt2asIemJXas-5yorD1R_G9-B0Nuj-nwW-O0t2OanQIyLVXR2-szPAxpjgWt7W0XLC0fNMro-Zs7TOdfphpS8Uv7fW8vCte8meLiNuFOyWY6Cn56zgqrcf41ZMWfyF9CuImRa9gLJMrPrWq3YtvEWUIl_86ixU4y8zkPzEOqbOo9m_HuZdN1rUx4nROOAl7dNeqHDCAoYFE0c9Q-0OoMkz61GrcQ50a5N9TTIU4iFHtjq6OZAhiz2xBeJsbiT9bQB16OsGMfhA0a3vMKvL9Z2hHfC-aE1d-h0XB_UvB2fbh1fcPToeYTDL1sQtiJ0E58ZsmRRZWCk=\"}"]}', NULL, 'json', NULL, 1, '2026-12-27 21:07:37.685222+00', '2026-12-27 21:07:37.685222+00', 'encrypted row', NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''succeeded'']"}', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.432356+00', '2026-12-27 21:07:38.438246+00', 'celery succeeded', NULL, NULL),
	(1, 'attempt', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{}}', 'json', NULL, 1, '2026-12-27 21:07:38.447887+00', '2026-12-27 21:07:38.45477+00', 'celery failed', NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''retrying'')","delay":3599.946305,"next":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":"2026-12-27T22:07:38.469763+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"celery retrying","parent_id":"celery retrying","argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","origin":"gen13648@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.468532+00', '2026-12-27 21:07:38.524353+00', 'celery retrying', NULL, NULL),
	(2, 'durable.sleep', '1798409258.471361', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.525718+00', '2026-12-27 21:07:38.525719+00', 'celery retrying', NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''link 1'']"}', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.535035+00', '2026-12-27 21:07:38.543699+00', '15d785bd-14b1-4b40-b0c9-19c0eebf6ac1', NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''member 1'')","delay":3599.995977,"next":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"4809fbca-6b07-4e82-8111-64ef413000d7","shadow":null,"eta":"2026-12-27T22:07:38.547069+00:00","expires":null,"group":"6a443588-bf21-4807-b99b-dbc0fa48c015","group_index":0,"retries":1,"timelimit":[null,null],"root_id":"4809fbca-6b07-4e82-8111-64ef413000d7","parent_id":"4809fbca-6b07-4e82-8111-64ef413000d7","argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"4809fbca-6b07-4e82-8111-64ef413000d7","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","origin":"gen13648@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","group_id":"6a443588-bf21-4807-b99b-dbc0fa48c015"},"subtask_type":null,"immutable":false}}}}}', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.546503+00', '2026-12-27 21:07:38.55183+00', '4809fbca-6b07-4e82-8111-64ef413000d7', NULL, NULL),
	(2, 'durable.sleep', '1798409258.5482988', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.552883+00', '2026-12-27 21:07:38.552885+00', '4809fbca-6b07-4e82-8111-64ef413000d7', NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''member 2'']"}', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.559073+00', '2026-12-27 21:07:38.566741+00', '9310ca01-6511-46ce-8e13-a3e1dbce2f74', NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''link 2'')","delay":3599.995592,"next":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"ef529213-d723-4d7c-b50c-4e64503831b9","shadow":null,"eta":"2026-12-27T22:07:38.613463+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"15d785bd-14b1-4b40-b0c9-19c0eebf6ac1","parent_id":"15d785bd-14b1-4b40-b0c9-19c0eebf6ac1","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"ef529213-d723-4d7c-b50c-4e64503831b9","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","origin":"gen13648@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8"},"subtask_type":null,"immutable":false}],"chord":null}}}}', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.612751+00', '2026-12-27 21:07:38.618651+00', 'ef529213-d723-4d7c-b50c-4e64503831b9', NULL, NULL),
	(2, 'durable.sleep', '1798409258.6147332', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.619695+00', '2026-12-27 21:07:38.619697+00', 'ef529213-d723-4d7c-b50c-4e64503831b9', NULL, NULL),
	(1, 'report', 'null', NULL, 'json', NULL, 1, '2026-12-27 21:07:38.611992+00', '2026-12-27 21:07:38.632956+00', 'cdbecca5-8253-446b-999f-bb8acade1a9d', NULL, NULL);
INSERT INTO public.durable_stream_entry VALUES
	('log', 0, 2, '"step"', 'json', false, '2026-12-27 21:07:36.694106+00', 'step'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-27 21:07:36.79246+00', 'parked'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-27 21:07:36.91733+00', 'nothing'),
	('log', 0, 2, '"time"', 'json', false, '2026-12-27 21:07:36.941064+00', 'time'),
	('log', 0, 2, '"message"', 'json', false, '2026-12-27 21:07:36.961279+00', 'message'),
	('log', 0, 2, '"timeout"', 'json', false, '2026-12-27 21:07:36.973467+00', 'timeout'),
	('log', 0, 2, '"children"', 'json', false, '2026-12-27 21:07:36.984594+00', 'children'),
	('log', 0, 2, '"event"', 'json', false, '2026-12-27 21:07:36.99528+00', 'event'),
	('log', 0, 2, '"retry"', 'json', false, '2026-12-27 21:07:37.004958+00', 'retry'),
	('log', 1, 11, NULL, 'json', true, '2026-12-27 21:07:37.064315+00', 'nothing'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-27 21:07:36.91733+00', 'forked'),
	('durable.selection:01a2b954-939f-731a-b413-ee4e4690646e', 0, 0, '[11, 12, 13, 14, 15]', 'json', false, '2026-12-27 21:07:37.50516+00', 'selected'),
	('durable.selection:01a2b954-93f8-7799-8a74-c80696fa9ca6', 0, 0, '[16, 17, 18, 19, 20]', 'json', false, '2026-12-27 21:07:37.594203+00', 'selected later');
INSERT INTO public.durable_turn VALUES
	('ordered 1', 'limit account', 'current', 38, NULL),
	('followed', 'deduplication shopfollowed', 'current', 44, NULL),
	('ordered 2', 'limit account', 'waiting', 40, NULL),
	('ordered 3', 'limit account', 'waiting', 42, NULL),
	('01a2b954-93a7-7a1c-be42-0ecd53baac82', 'deduplication shopa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc', 'current', 72, NULL),
	('01a2b954-93a9-71f3-8507-650ea61a39c0', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'current', 74, NULL),
	('replacement', 'deduplication shopreplaced', 'current', 80, NULL),
	('01a2b954-93e9-74b7-b526-bc81766cc0b4', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'waiting', 76, NULL),
	('follower', 'deduplication shopfollowed', 'waiting', 78, NULL),
	('1af6d6db-0062-4324-b76f-cffefb8436ad', 'run 1af6d6db-0062-4324-b76f-cffefb8436ad', 'current', 83, NULL),
	('3b4997b5-981b-4e2a-8d71-6d455d0d4db8', 'run 1af6d6db-0062-4324-b76f-cffefb8436ad', 'waiting', -4611686018427387819, NULL);
INSERT INTO public.durable_undo VALUES
	(1, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["undone"],"kwargs":{}}', 'json', 'undone', 'undone-1-6df24c37'),
	(2, 2, 'charge', 'tests.releases.stored_features:refund', '9b3eb90e3ac707693b71', '{"args":["undone"],"kwargs":{}}', 'json', 'undone', 'undone-2-97488fba'),
	(3, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["undo failed"],"kwargs":{}}', 'json', 'undo failed', 'undo failed-1-6df24c37'),
	(4, 2, 'charge', 'tests.releases.stored_features:refund', 'e0aef1437b2392cb278f', '{"args":["undo failed"],"kwargs":{}}', 'json', 'undo failed', 'undo failed-2-97488fba'),
	(5, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["undo pending"],"kwargs":{}}', 'json', 'undo pending', 'undo pending-1-6df24c37'),
	(6, 2, 'charge', 'tests.releases.stored_features:refund', 'ee3bece2e1c870c33dae', '{"args":["undo pending"],"kwargs":{}}', 'json', 'undo pending', 'undo pending-2-97488fba'),
	(7, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["bought"],"kwargs":{}}', 'json', 'bought', 'bought-1-6df24c37'),
	(8, 2, 'charge', 'tests.releases.stored_features:refund', 'bb40f4bf2b49ca9db9af', '{"args":["bought"],"kwargs":{}}', 'json', 'bought', 'bought-2-97488fba'),
	(9, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["cancelled later"],"kwargs":{}}', 'json', 'cancelled later', 'cancelled later-1-6df24c37'),
	(10, 2, 'charge', 'tests.releases.stored_features:refund', '476c00c0897713a22071', '{"args":["cancelled later"],"kwargs":{}}', 'json', 'cancelled later', 'cancelled later-2-97488fba'),
	(11, 1, 'charge', 'tests.releases.stored_features:refund', 'a63cd410243a8ddac624', '{"args":["Order"],"kwargs":{}}', 'json', 'about Order', 'about Order-1-97488fba'),
	(12, 1, 'charge', 'tests.releases.stored_features:refund', '3e5e3dce58fc5c8a9052', '{"args":["RushOrder"],"kwargs":{}}', 'json', 'about RushOrder', 'about RushOrder-1-97488fba'),
	(13, 1, 'charge', 'tests.releases.stored_features:refund', 'e53c6a7a34dc8c58df46', '{"args":["Place"],"kwargs":{}}', 'json', 'about Place', 'about Place-1-97488fba'),
	(14, 1, 'charge', 'tests.releases.stored_features:refund', 'e90f09cff5e416ec4943', '{"args":["Restaurant"],"kwargs":{}}', 'json', 'about Restaurant', 'about Restaurant-1-97488fba'),
	(15, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'f5cba1ebc90c3a026745', 'gAAAAABrMX4ZAmP-5f1Ml38RyQbZpXuhtJVAl6j-RrnvBvFqtBu1MWTZ7BdbiCecu-B-P-lZ3e020QMdgC6GlEMryZLO5Lq9WhSmzky53ar1ywkTbSYGXsv1A3J623Bjw8RsCkaEJKeC', 'stored', 'encrypted', 'encrypted-1-97488fba'),
	(16, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'bb6cf5b31226da888a0d', 'gAAAAABrMX4ZGHupQnv_524CQPrJHgWkHlRt_dJJLeQPViTaHO8VF5ZUN4786ebXz3KeScMOr8_M2qLTaejUVrBBKrGZcP8_Rv3yzOHd0m_n1owNvmod5nywjXB47K4OpRTdP9jMd1qK_B4_2r2tKoVn3pwWXzQw8ubRd7Y58Q1SgyyBDWiEMZ8Al8EpqY4xuYhi6zoZtID0', 'stored', 'encrypted row', 'encrypted row-1-97488fba');
INSERT INTO public.durable_workflow_status VALUES
	('sched-often-2026-12-27T21:07:36Z', 'stored.report', 'SUCCESS', 'default', 7, DEFAULT, 1, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.007928+00', '2026-12-27 21:07:36.05396+00', NULL, NULL, '2026-12-27 21:07:36.045308+00', '2026-12-27 21:07:36.053961+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', '{"$":"tuple","v":[{"$":"decimal","v":"1.10"},{"$":"datetime","v":"2026-12-27T21:07:36+00:00"}]}', NULL, 'json', NULL, NULL, 'often', '{}', '{"occurrence": "2026-12-27T21:07:36Z"}', false, NULL, NULL, NULL, NULL, 'fccf2a24-3146-4a5a-bb49-66f506464d65', NULL, NULL, NULL, NULL, NULL),
	('step', 'stored.everything', 'PENDING', 'default', 0, DEFAULT, 2, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, '182ada99-1d27-eb62-c8fd-64ba250ca3ee', 2, '2026-12-27 21:07:36.134102+00', '2026-12-27 21:07:36.679462+00', NULL, NULL, '2026-12-27 21:07:36.679462+00', NULL, NULL, NULL, NULL, NULL, '{"args":["step"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, '51ffc6a7-cafc-408f-9e8e-96c6d6c8d205', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('step-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 3, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.716681+00', '2026-12-27 21:07:36.730653+00', NULL, NULL, '2026-12-27 21:07:36.725045+00', '2026-12-27 21:07:36.730653+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', false, NULL, 'step', NULL, NULL, '51ffc6a7-cafc-408f-9e8e-96c6d6c8d205', NULL, NULL, NULL, NULL, NULL),
	('parked', 'stored.everything', 'MAX_RECOVERY_ATTEMPTS_EXCEEDED', 'default', 0, DEFAULT, 4, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 3, NULL, NULL, '2026-12-27 21:07:36.752402+00', '2026-12-27 21:07:36.851459+00', NULL, NULL, '2026-12-27 21:07:36.846975+00', '2026-12-27 21:07:36.851459+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowParked","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowParked","args":[{"value":"\"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\""}],"state":{"workflow_id":{"value":"\"parked\""}}},"lost":[],"message":"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowParked: run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '3cdd31bb-41e9-4e4e-b8d9-358a9ec93146', NULL, NULL, NULL, '[{"at": "2026-12-27T21:07:36.800952+00:00", "event": "recover", "worker": "released:13455", "started_at": "2026-12-27T21:07:36.778172+00:00", "heartbeat_at": "2026-12-27T21:07:36.755082+00:00"}, {"at": "2026-12-27T21:07:36.839079+00:00", "event": "recover", "worker": "released:13455", "started_at": "2026-12-27T21:07:36.826676+00:00", "heartbeat_at": "2026-12-27T21:07:36.755082+00:00"}]', NULL),
	('fails', 'stored.fails', 'ERROR', 'default', 0, DEFAULT, 13, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-27 21:07:36.882423+00', '2026-12-27 21:07:37.023963+00', NULL, NULL, '2026-12-27 21:07:36.906115+00', '2026-12-27 21:07:37.023963+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 149, in fails\n    declines(\"final\")\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('message-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 18, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.968746+00', '2026-12-27 21:07:37.046449+00', NULL, NULL, '2026-12-27 21:07:37.038186+00', '2026-12-27 21:07:37.046449+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'message', NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('timeout-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 19, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.980128+00', '2026-12-27 21:07:37.047678+00', NULL, NULL, '2026-12-27 21:07:37.038209+00', '2026-12-27 21:07:37.047678+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'timeout', NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('children-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 20, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.991267+00', '2026-12-27 21:07:37.04884+00', NULL, NULL, '2026-12-27 21:07:37.038227+00', '2026-12-27 21:07:37.04884+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('event-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 21, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:37.000797+00', '2026-12-27 21:07:37.050005+00', NULL, NULL, '2026-12-27 21:07:37.038245+00', '2026-12-27 21:07:37.050005+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'event', NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('retry-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 22, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:37.010234+00', '2026-12-27 21:07:37.051183+00', NULL, NULL, '2026-12-27 21:07:37.038263+00', '2026-12-27 21:07:37.051183+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'retry', NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('time', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 6, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 8, '2026-12-27 21:07:36.875923+00', '2026-12-27 21:07:37.070407+00', NULL, NULL, '2026-12-27 21:07:37.057675+00', NULL, NULL, NULL, '2026-12-27 22:07:37.068716+00', NULL, '{"args":["time"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('message', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 7, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 9, '2026-12-27 21:07:36.876994+00', '2026-12-27 21:07:37.074269+00', NULL, NULL, '2026-12-27 21:07:37.057703+00', NULL, NULL, NULL, NULL, 'message go', '{"args":["message"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('timeout', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 8, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 10, '2026-12-27 21:07:36.878013+00', '2026-12-27 21:07:37.082072+00', NULL, NULL, '2026-12-27 21:07:37.057726+00', NULL, NULL, NULL, '2026-12-27 22:07:37.080063+00', 'message never', '{"args":["timeout"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('branches', 'stored.branches', 'WAITING', 'default', 0, DEFAULT, 12, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 14, '2026-12-27 21:07:36.88157+00', '2026-12-27 21:07:37.168813+00', NULL, NULL, '2026-12-27 21:07:37.157502+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'cef333d1-f40e-4c89-bc00-9c3ae8104cbb', NULL, NULL, NULL, NULL, NULL),
	('nothing', 'stored.everything', 'SUCCESS', 'default', 0, DEFAULT, 5, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.874743+00', '2026-12-27 21:07:37.065699+00', NULL, NULL, '2026-12-27 21:07:37.057467+00', '2026-12-27 21:07:37.065699+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', '["plain","atomic","retried",404,true,"child",null,"last"]', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, '[{"at": "2026-12-27T21:07:37.244056+00:00", "run": "forked", "step": 9, "event": "fork"}]', NULL),
	('values', 'stored.keeps', 'SUCCESS', 'default', 5, DEFAULT, 14, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.885046+00', '2026-12-27 21:07:36.912934+00', NULL, NULL, '2026-12-27 21:07:36.906133+00', '2026-12-27 21:07:36.912934+00', NULL, NULL, NULL, NULL, '{"args":[{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model","v":["durable.Queue","default","default"]}}],"kwargs":{}}', '{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model.lazy","v":["durable.Queue","default","default"]}}', NULL, 'json', NULL, NULL, NULL, '{"tenant": "blue"}', '{}', false, NULL, NULL, NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('limited 1', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 15, NULL, NULL, NULL, NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.887276+00', '2026-12-27 21:07:37.04265+00', NULL, NULL, '2026-12-27 21:07:37.037678+00', '2026-12-27 21:07:37.04265+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('nothing-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 16, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.928931+00', '2026-12-27 21:07:37.044061+00', NULL, NULL, '2026-12-27 21:07:37.038118+00', '2026-12-27 21:07:37.044061+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'nothing', NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('time-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 17, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:36.950521+00', '2026-12-27 21:07:37.045294+00', NULL, NULL, '2026-12-27 21:07:37.03816+00', '2026-12-27 21:07:37.045294+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'time', NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('cancelled', 'stored.keeps', 'CANCELLED', 'default', 0, DEFAULT, 29, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.245098+00', '2026-12-27 21:07:37.249645+00', NULL, NULL, NULL, '2026-12-27 21:07:37.249645+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''cancelled'' was cancelled: not needed\""}],"state":{"workflow_id":{"value":"\"cancelled\""},"reason":{"value":"\"not needed\""}}},"lost":[],"message":"run ''cancelled'' was cancelled: not needed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''cancelled'' was cancelled: not needed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('event', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 10, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 12, '2026-12-27 21:07:36.880047+00', '2026-12-27 21:07:37.09917+00', NULL, NULL, '2026-12-27 21:07:37.05789+00', NULL, NULL, NULL, NULL, 'any', '{"args":["event"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"event child word","run child"}', NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('retry', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 11, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 13, '2026-12-27 21:07:36.880769+00', '2026-12-27 21:07:37.105412+00', NULL, NULL, '2026-12-27 21:07:37.057917+00', NULL, NULL, NULL, '2026-12-27 22:03:53.90561+00', NULL, '{"args":["retry"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('child', 'stored.hears', 'WAITING', 'default', 0, DEFAULT, 23, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 26, '2026-12-27 21:07:37.088706+00', '2026-12-27 21:07:37.117004+00', NULL, NULL, '2026-12-27 21:07:37.114118+00', NULL, NULL, NULL, NULL, 'message go', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', 10, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('children-11', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 24, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:37.090508+00', '2026-12-27 21:07:37.118947+00', NULL, NULL, '2026-12-27 21:07:37.11378+00', '2026-12-27 21:07:37.118947+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', 11, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('children', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 9, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 11, '2026-12-27 21:07:36.879015+00', '2026-12-27 21:07:37.131997+00', NULL, NULL, '2026-12-27 21:07:37.126276+00', NULL, NULL, NULL, NULL, 'run child', '{"args":["children"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7f4b14de-d097-46ad-add2-de42cedc09f0', NULL, NULL, NULL, NULL, NULL),
	('01a2b954-925e-7e8d-af16-bf4846c29c2d', 'tests.releases.stored_schedules.confirm', 'SUCCESS', 'default', 0, DEFAULT, 25, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 1, NULL, NULL, '2026-12-27 21:07:37.183196+00', '2026-12-27 21:07:37.215054+00', NULL, NULL, '2026-12-27 21:07:37.20422+00', '2026-12-27 21:07:37.215054+00', NULL, NULL, NULL, NULL, '{"args":["ended"],"kwargs":{}}', '["ended","yes"]', NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "1e4e6fcb4815ddb8e66f16e55f510a8233826cf19408bfb60b3bfb41d91c8610"}', false, NULL, NULL, NULL, NULL, '0a8e2906-4f38-4061-b6c6-47218ee00acb', NULL, NULL, NULL, NULL, NULL),
	('01a2b954-9266-781b-918d-25f8a2d326a4', 'tests.releases.stored_schedules.confirm', 'WAITING', 'default', 0, DEFAULT, 26, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["waiting"], {}]', NULL, 0, 2, 0, NULL, 28, '2026-12-27 21:07:37.190755+00', '2026-12-27 21:07:37.218965+00', NULL, NULL, '2026-12-27 21:07:37.204633+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "d7984b5ae65fde173d422c26ec18667ee4d2827b3cceb376da1e24bd37965d5e"}', false, NULL, NULL, NULL, NULL, '0a8e2906-4f38-4061-b6c6-47218ee00acb', NULL, NULL, NULL, NULL, NULL),
	('01a2b954-9291-7534-b2a7-4d87d6df52c6', 'tests.releases.stored_schedules.confirm', 'ENQUEUED', 'default', 3, DEFAULT, 27, 27, 27, '1137', NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["ready"], {}]', NULL, 0, 2, 0, NULL, NULL, '2026-12-27 21:07:37.233554+00', '2026-12-27 21:07:37.233554+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["ready"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "5730340ca9453d957857e3961f3dfe24234169c618a2edcec4292ca48deaf0f9"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('forked', 'stored.everything', 'ENQUEUED', 'default', 0, DEFAULT, 28, 28, 28, '1138', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.239838+00', '2026-12-27 21:07:37.239838+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, NULL, 'json', NULL, 'nothing', NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2b954-92a6-7bae-8fed-bb739ed55a83', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["stored.keeps", "key"]', NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.255048+00', '2026-12-27 21:07:37.255048+00', '2126-12-03 21:07:37.255048+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"bounces": true}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('delayed', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'held', NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.257395+00', '2026-12-27 21:07:37.257395+00', '2126-12-03 21:07:37.257395+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('closed', 'stored.keeps', 'ENQUEUED', 'closed', 0, DEFAULT, 30, 30, 30, '1143', NULL, 'p', NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.258474+00', '2026-12-27 21:07:37.258474+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 2', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 31, 31, 31, '1144', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.25945+00', '2026-12-27 21:07:37.25945+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 3', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 32, 32, 32, '1145', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.260291+00', '2026-12-27 21:07:37.260291+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 2', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 40, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.270662+00', '2026-12-27 21:07:37.270662+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 3', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 42, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.271516+00', '2026-12-27 21:07:37.271516+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('customer a 2', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 49, 49, 49, '1165', NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.283802+00', '2026-12-27 21:07:37.283802+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["a 2"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('held run', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 51, 51, 51, '1167', NULL, NULL, 'held', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.28513+00', '2026-12-27 21:07:37.28513+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undone', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 33, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-27 21:07:37.265457+00', '2026-12-27 21:07:37.313232+00', NULL, NULL, '2026-12-27 21:07:37.30018+00', '2026-12-27 21:07:37.313233+00', NULL, NULL, NULL, NULL, '{"args":["undone"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undone\""}],"state":{}},"lost":[],"message":"undone","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undone\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undone", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["7915917f-4974-4a74-aa9b-229122bf069b", "2289fc2d-6605-4a5a-b9b4-3be1aaf623c8"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('undo failed', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 34, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-27 21:07:37.266234+00', '2026-12-27 21:07:37.323382+00', NULL, NULL, '2026-12-27 21:07:37.301889+00', '2026-12-27 21:07:37.323382+00', NULL, NULL, NULL, NULL, '{"args":["undo failed"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undo failed\""}],"state":{}},"lost":[],"message":"undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undo failed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo failed", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["986295dc-d5e0-489c-a6e5-ed122a61b386", "2055e9b4-4215-4dd7-9f2c-509ba8a774b2"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('bought', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 36, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 32, '2026-12-27 21:07:37.267611+00', '2026-12-27 21:07:37.335729+00', NULL, NULL, '2026-12-27 21:07:37.302153+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["bought"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "bought", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('cancelled later', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 37, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 33, '2026-12-27 21:07:37.26827+00', '2026-12-27 21:07:37.340662+00', NULL, NULL, '2026-12-27 21:07:37.30226+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["cancelled later"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "cancelled later", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('ordered 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 38, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 37, '2026-12-27 21:07:37.268977+00', '2026-12-27 21:07:37.342715+00', NULL, NULL, '2026-12-27 21:07:37.302651+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, '2026-12-27 21:07:37.293122+00'),
	('followed', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 44, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 36, '2026-12-27 21:07:37.272525+00', '2026-12-27 21:07:37.344796+00', NULL, NULL, '2026-12-27 21:07:37.302437+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["first"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, '2026-12-27 21:07:37.293122+00'),
	('customer a 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 48, NULL, NULL, NULL, NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 34, '2026-12-27 21:07:37.283053+00', '2026-12-27 21:07:37.348803+00', NULL, NULL, '2026-12-27 21:07:37.302362+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('customer b 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 50, NULL, NULL, NULL, NULL, NULL, 'customer:b', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 35, '2026-12-27 21:07:37.284442+00', '2026-12-27 21:07:37.350768+00', NULL, NULL, '2026-12-27 21:07:37.302402+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["b 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('within rate', 'stored.announce', 'SUCCESS', 'shop', 0, DEFAULT, 52, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:37.285786+00', '2026-12-27 21:07:37.367755+00', NULL, NULL, '2026-12-27 21:07:37.360763+00', '2026-12-27 21:07:37.367755+00', NULL, NULL, NULL, NULL, '{"args":["within rate","mail"],"kwargs":{}}', '"post within rate"', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('7915917f-4974-4a74-aa9b-229122bf069b', 'django_durable.undo', 'SUCCESS', 'shop', 0, DEFAULT, 53, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:37.312769+00', '2026-12-27 21:07:37.372794+00', NULL, NULL, '2026-12-27 21:07:37.360995+00', '2026-12-27 21:07:37.372795+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 7915917f-4974-4a74-aa9b-229122bf069b", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('986295dc-d5e0-489c-a6e5-ed122a61b386', 'django_durable.undo', 'ERROR', 'shop', 0, DEFAULT, 57, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-27 21:07:37.322885+00', '2026-12-27 21:07:37.377521+00', NULL, NULL, '2026-12-27 21:07:37.361202+00', '2026-12-27 21:07:37.377521+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{"origin":{"steps":[1],"then":1}}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "run 986295dc-d5e0-489c-a6e5-ed122a61b386", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('2289fc2d-6605-4a5a-b9b4-3be1aaf623c8', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 55, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:37.312769+00', '2026-12-27 21:07:37.393905+00', NULL, NULL, '2026-12-27 21:07:37.38898+00', '2026-12-27 21:07:37.393905+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undone"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 7915917f-4974-4a74-aa9b-229122bf069b", "after": "7915917f-4974-4a74-aa9b-229122bf069b", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, '2026-12-27 21:07:37.383937+00'),
	('2055e9b4-4215-4dd7-9f2c-509ba8a774b2', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 59, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:37.322885+00', '2026-12-27 21:07:37.39765+00', NULL, NULL, '2026-12-27 21:07:37.38935+00', '2026-12-27 21:07:37.39765+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undo failed"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 986295dc-d5e0-489c-a6e5-ed122a61b386", "after": "986295dc-d5e0-489c-a6e5-ed122a61b386", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, '2026-12-27 21:07:37.383937+00'),
	('over rate', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 65, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 44, '2026-12-27 21:07:37.408888+00', '2026-12-27 21:07:37.428287+00', NULL, NULL, '2026-12-27 21:07:37.419219+00', NULL, NULL, NULL, '2126-12-03 21:07:37.365866+00', NULL, '{"args":["over rate","mail"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '56b04bf5-252d-448b-b34f-604db7b16122', NULL, NULL, NULL, NULL, NULL),
	('held step', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 66, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 45, '2026-12-27 21:07:37.4391+00', '2026-12-27 21:07:37.455071+00', NULL, NULL, '2026-12-27 21:07:37.449114+00', NULL, NULL, NULL, '2126-12-03 21:07:37.28238+00', NULL, '{"args":["held step","held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '6961184a-30e4-4e03-ae88-716ce6f438ab', NULL, NULL, NULL, NULL, NULL),
	('batch failed', 'stored.count_rows', 'ERROR', 'shop', 0, DEFAULT, 67, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-27 21:07:37.470837+00', '2026-12-27 21:07:37.492595+00', NULL, NULL, '2026-12-27 21:07:37.481335+00', '2026-12-27 21:07:37.492595+00', NULL, NULL, NULL, NULL, '{"args":["failed"],"kwargs":{}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 100, in count_rows\n    return in_batches(Ledger.objects.filter(step=group), increment, size=2, pause=HOUR)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\nValueError: bad row\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '76862b7f-4c5b-4f99-bc9a-5b397a7ef358', NULL, NULL, NULL, NULL, NULL),
	('batch paused', 'stored.count_rows', 'WAITING', 'shop', 0, DEFAULT, 68, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 47, '2026-12-27 21:07:37.502339+00', '2026-12-27 21:07:37.538489+00', NULL, NULL, '2026-12-27 21:07:37.525814+00', NULL, NULL, NULL, '2026-12-27 22:07:37.537211+00', NULL, '{"args":["paused"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '38d90c7c-a9f4-4b94-873f-7d89d4187441', NULL, NULL, NULL, NULL, NULL),
	('selected', 'stored.count_selection', 'WAITING', 'shop', 0, DEFAULT, 69, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 48, '2026-12-27 21:07:37.505723+00', '2026-12-27 21:07:37.54722+00', NULL, NULL, '2026-12-27 21:07:37.526026+00', NULL, NULL, NULL, '2026-12-27 22:07:37.54596+00', NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2b954-939f-731a-b413-ee4e4690646e","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '38d90c7c-a9f4-4b94-873f-7d89d4187441', NULL, NULL, NULL, NULL, NULL),
	('async', 'stored.compare', 'WAITING', 'shop', 0, DEFAULT, 70, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 49, '2026-12-27 21:07:37.508211+00', '2026-12-27 21:07:37.554183+00', NULL, NULL, '2026-12-27 21:07:37.526199+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '38d90c7c-a9f4-4b94-873f-7d89d4187441', NULL, NULL, NULL, NULL, NULL),
	('snoozed', 'stored.watch', 'WAITING', 'shop', 0, DEFAULT, 71, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 50, '2026-12-27 21:07:37.510506+00', '2026-12-27 21:07:37.559716+00', NULL, NULL, '2026-12-27 21:07:37.526224+00', NULL, NULL, NULL, '2026-12-27 22:07:37.558026+00', NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '38d90c7c-a9f4-4b94-873f-7d89d4187441', NULL, NULL, NULL, NULL, NULL),
	('01a2b954-93a9-71f3-8507-650ea61a39c0', 'tests.releases.stored_features.export', 'WAITING', 'shop', 0, DEFAULT, 74, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 0, NULL, 52, '2026-12-27 21:07:37.513358+00', '2026-12-27 21:07:37.567238+00', NULL, NULL, '2026-12-27 21:07:37.52647+00', NULL, NULL, NULL, '2026-12-27 22:07:37.564708+00', 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, '38d90c7c-a9f4-4b94-873f-7d89d4187441', NULL, NULL, NULL, NULL, '2026-12-27 21:07:37.520641+00'),
	('01a2b954-93e9-74b7-b526-bc81766cc0b4', 'tests.releases.stored_features.export', 'DELAYED', 'shop', 0, DEFAULT, 76, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', NULL, 0, 2, 0, NULL, NULL, '2026-12-27 21:07:37.577553+00', '2026-12-27 21:07:37.577553+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('follower', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 78, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'followed', NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.578796+00', '2026-12-27 21:07:37.578796+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["second"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('replaced', 'stored.hold_turn', 'CANCELLED', 'shop', 0, DEFAULT, 46, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.273599+00', '2026-12-27 21:07:37.583722+00', NULL, NULL, '2026-12-27 21:07:37.302848+00', '2026-12-27 21:07:37.583722+00', NULL, NULL, NULL, NULL, '{"args":["old"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run '''' was cancelled: replaced by run replacement\""}],"state":{"workflow_id":{"value":"\"\""},"reason":{"value":"\"replaced by run replacement\""}}},"lost":[],"message":"run '''' was cancelled: replaced by run replacement","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run '''' was cancelled: replaced by run replacement\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, '{"message "}', NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, '2026-12-27 21:07:37.293122+00'),
	('1af6d6db-0062-4324-b76f-cffefb8436ad', 'django_durable.undo', 'ENQUEUED', 'shop', 0, DEFAULT, 83, 83, 83, '1288', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.588509+00', '2026-12-27 21:07:37.588509+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 1af6d6db-0062-4324-b76f-cffefb8436ad", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('3b4997b5-981b-4e2a-8d71-6d455d0d4db8', 'stored.close', 'DELAYED', 'shop', 0, DEFAULT, 85, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.588509+00', '2026-12-27 21:07:37.588509+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 1af6d6db-0062-4324-b76f-cffefb8436ad", "after": "1af6d6db-0062-4324-b76f-cffefb8436ad", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('replacement', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 80, 80, 80, '1302', NULL, NULL, NULL, DEFAULT, 'replaced', NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.579839+00', '2026-12-27 21:07:37.62097+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["new"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-27 21:07:37.619416+00'),
	('01a2b954-93a7-7a1c-be42-0ecd53baac82', 'tests.releases.stored_features.export', 'ENQUEUED', 'shop', 0, DEFAULT, 102, 102, 102, '1369', NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 2, 0, NULL, NULL, '2026-12-27 21:07:37.511875+00', '2026-12-27 21:07:38.579407+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["retrying"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"export retrying\""}],"state":{}},"lost":[],"message":"export retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 139, in export\n    perform(f\"export {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: export retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001fa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "a955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc"}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"export retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"export retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_features.py\\\", line 139, in export\\n    perform(f\\\"export {order}\\\")\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: export retrying\\n\",\"beside\":{}}", "ended_at": "2026-12-27T21:07:37.562794+00:00", "executor": "38d90c7c-a9f4-4b94-873f-7d89d4187441", "started_at": "2026-12-27T21:07:37.526353+00:00"}]', '38d90c7c-a9f4-4b94-873f-7d89d4187441', NULL, NULL, NULL, NULL, '2026-12-27 21:07:38.4698+00'),
	('undo pending', 'stored.buy', 'CANCELLED', 'shop', 0, DEFAULT, 35, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.266905+00', '2026-12-27 21:07:37.588608+00', NULL, NULL, '2026-12-27 21:07:37.302039+00', '2026-12-27 21:07:37.588608+00', NULL, NULL, NULL, NULL, '{"args":["undo pending"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''undo pending'' was cancelled\""}],"state":{"workflow_id":{"value":"\"undo pending\""},"reason":{"value":"\"\""}}},"lost":[],"message":"run ''undo pending'' was cancelled","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''undo pending'' was cancelled\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo pending", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["1af6d6db-0062-4324-b76f-cffefb8436ad", "3b4997b5-981b-4e2a-8d71-6d455d0d4db8"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, '{"message "}', NULL, '46d687d7-fe03-46e9-95db-e61e247e46bd', NULL, NULL, NULL, NULL, NULL),
	('selected later', 'stored.count_selection', 'ENQUEUED', 'shop', 0, DEFAULT, 87, 87, 87, '1289', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:37.594753+00', '2026-12-27 21:07:37.594753+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2b954-93f8-7799-8a74-c80696fa9ca6","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('about Order', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 88, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 53, '2026-12-27 21:07:37.606646+00', '2026-12-27 21:07:37.628415+00', NULL, NULL, '2026-12-27 21:07:37.624386+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Order",1,"default"]},"Order"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Order", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'a271e29d-d77d-4252-8b24-7aa983d0d419', NULL, NULL, NULL, NULL, NULL),
	('about RushOrder', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 89, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 54, '2026-12-27 21:07:37.608683+00', '2026-12-27 21:07:37.631819+00', NULL, NULL, '2026-12-27 21:07:37.62472+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.RushOrder",2,"default"]},"RushOrder"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about RushOrder", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'a271e29d-d77d-4252-8b24-7aa983d0d419', NULL, NULL, NULL, NULL, NULL),
	('about Place', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 90, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 55, '2026-12-27 21:07:37.610534+00', '2026-12-27 21:07:37.635091+00', NULL, NULL, '2026-12-27 21:07:37.624837+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Place",1,"default"]},"Place"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Place", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.place:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'a271e29d-d77d-4252-8b24-7aa983d0d419', NULL, NULL, NULL, NULL, NULL),
	('about Restaurant', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 91, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 56, '2026-12-27 21:07:37.61277+00', '2026-12-27 21:07:37.638337+00', NULL, NULL, '2026-12-27 21:07:37.624915+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Restaurant",2,"default"]},"Restaurant"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Restaurant", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.restaurant:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'a271e29d-d77d-4252-8b24-7aa983d0d419', NULL, NULL, NULL, NULL, NULL),
	('encrypted', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 92, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 57, '2026-12-27 21:07:37.662739+00', '2026-12-27 21:07:37.681325+00', NULL, NULL, '2026-12-27 21:07:37.675178+00', NULL, NULL, NULL, '2026-12-27 22:07:18.737686+00', NULL, 'gAAAAABrMX4ZJT58MEEWf3mGwu4vgWnpZio1vhuvHkbxmhOLiLAUuj8tMNL0pILGgEyLH7x0jpQTLBG1h1kt38vyzXdlMcn5-XAVeWGezAxBsKtfHvUP74vNeliF8-rnJvz3ymlT-5vZ', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted", "name": "django_durable.undo", "input": "gAAAAABrMX4ZtNxloP6BJEdjLHXoi6y4xUd5Tucw5tFirVBFdma6EVkZayW6pXWqZq8ADw14Li3pykc-awouRfDS8UCkauvwTL5E8z80XMOhTH4W_TeMvhk=", "serialization": "stored"}, "min_format": 4}', false, NULL, NULL, NULL, NULL, '74e49db8-4ead-4eac-816b-c66832e3aa2b', NULL, NULL, NULL, NULL, NULL),
	('encrypted row', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 93, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 58, '2026-12-27 21:07:37.66489+00', '2026-12-27 21:07:37.686243+00', NULL, NULL, '2026-12-27 21:07:37.675625+00', NULL, NULL, NULL, '2026-12-27 22:03:48.942755+00', NULL, 'gAAAAABrMX4ZwJ7lJbaAxxvMuKEFxBY2acds9u_krJo-dGuRGJxzoULSp4Sd6ul62V2Ut6r0nOOm3WTPUD_3rcPdzw1otPfQINmphnPR8wpQ4kbfv5BlUaYFkQqBLKgJ-CcxMUg2YNdJ-0kXPFRgVMRJbzSj2B3-Wo-xqHyEKkfhJiZyO0nGuh2a6pf-1jBtcswKn_yErtaR', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted row", "name": "django_durable.undo", "input": "gAAAAABrMX4ZXEhQFzSg_lfN7X31z9D1Wnm8cLtJ613kIWchBYiCsUWvzYAM19Doa_1LySjU8xQSi9_d-2PZBGwFVabrbGXbQnokzSVpIwSvd-h3haU54xo=", "serialization": "stored"}, "min_format": 4}', false, NULL, NULL, NULL, NULL, '74e49db8-4ead-4eac-816b-c66832e3aa2b', NULL, NULL, NULL, NULL, NULL),
	('celery succeeded', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 94, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:38.358298+00', '2026-12-27 21:07:38.444251+00', NULL, NULL, '2026-12-27 21:07:38.421041+00', '2026-12-27 21:07:38.444251+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"succeeded"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery succeeded","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery succeeded","parent_id":null,"argsrepr":"([], ''succeeded'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery succeeded","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', '"[''succeeded'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'f5aaad41-f9f7-4445-93fd-c5e95b0c8a0b', NULL, NULL, NULL, NULL, NULL),
	('7a93979b-4ed8-4201-8bda-b8b9d8e1af9b', 'stored.append', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:38.383669+00', '2026-12-27 21:07:38.383669+00', '2026-12-27 22:07:38.382127+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 3"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"7a93979b-4ed8-4201-8bda-b8b9d8e1af9b","shadow":null,"eta":"2026-12-27T22:07:38.382127+00:00","expires":null,"group":"6a443588-bf21-4807-b99b-dbc0fa48c015","group_index":2,"retries":0,"timelimit":[null,null],"root_id":"7a93979b-4ed8-4201-8bda-b8b9d8e1af9b","parent_id":null,"argsrepr":"([], ''member 3'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"7a93979b-4ed8-4201-8bda-b8b9d8e1af9b","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","group_id":"6a443588-bf21-4807-b99b-dbc0fa48c015"},"subtask_type":null,"immutable":false}}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery retrying', 'stored.append_on_retry', 'WAITING', 'celery', 0, DEFAULT, 96, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 61, '2026-12-27 21:07:38.368712+00', '2026-12-27 21:07:38.531938+00', NULL, NULL, '2026-12-27 21:07:38.424506+00', NULL, NULL, NULL, '2026-12-27 22:07:38.471361+00', NULL, '{"args":[],"kwargs":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery retrying","parent_id":null,"argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'f5aaad41-f9f7-4445-93fd-c5e95b0c8a0b', NULL, NULL, NULL, NULL, NULL),
	('15d785bd-14b1-4b40-b0c9-19c0eebf6ac1', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 97, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:38.37101+00', '2026-12-27 21:07:38.544903+00', NULL, NULL, '2026-12-27 21:07:38.424588+00', '2026-12-27 21:07:38.544903+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"link 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"15d785bd-14b1-4b40-b0c9-19c0eebf6ac1","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"15d785bd-14b1-4b40-b0c9-19c0eebf6ac1","parent_id":null,"argsrepr":"([], ''link 1'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"15d785bd-14b1-4b40-b0c9-19c0eebf6ac1","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8"},"subtask_type":null,"immutable":false},{"task":"stored.append_on_retry","args":["link 2"],"kwargs":{},"options":{"task_id":"ef529213-d723-4d7c-b50c-4e64503831b9","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8"},"subtask_type":null,"immutable":false}],"chord":null}}}}', '"[''link 1'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'f5aaad41-f9f7-4445-93fd-c5e95b0c8a0b', NULL, NULL, NULL, NULL, NULL),
	('4809fbca-6b07-4e82-8111-64ef413000d7', 'stored.append_on_retry', 'WAITING', 'celery', 0, DEFAULT, 98, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 63, '2026-12-27 21:07:38.376482+00', '2026-12-27 21:07:38.556848+00', NULL, NULL, '2026-12-27 21:07:38.424678+00', NULL, NULL, NULL, '2026-12-27 22:07:38.548299+00', NULL, '{"args":[],"kwargs":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"4809fbca-6b07-4e82-8111-64ef413000d7","shadow":null,"eta":null,"expires":null,"group":"6a443588-bf21-4807-b99b-dbc0fa48c015","group_index":0,"retries":0,"timelimit":[null,null],"root_id":"4809fbca-6b07-4e82-8111-64ef413000d7","parent_id":null,"argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"4809fbca-6b07-4e82-8111-64ef413000d7","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","group_id":"6a443588-bf21-4807-b99b-dbc0fa48c015"},"subtask_type":null,"immutable":false}}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'f5aaad41-f9f7-4445-93fd-c5e95b0c8a0b', NULL, NULL, NULL, NULL, NULL),
	('celery failed', 'stored.decline', 'ERROR', 'celery', 0, DEFAULT, 95, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-27 21:07:38.365996+00', '2026-12-27 21:07:38.4617+00', NULL, NULL, '2026-12-27 21:07:38.424348+00', '2026-12-27 21:07:38.4617+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["failed"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.decline","id":"celery failed","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery failed","parent_id":null,"argsrepr":"(''failed'',)","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery failed","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{"origin":{"steps":[1],"then":1}}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["cdbecca5-8253-446b-999f-bb8acade1a9d"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'f5aaad41-f9f7-4445-93fd-c5e95b0c8a0b', NULL, NULL, NULL, NULL, NULL),
	('ef529213-d723-4d7c-b50c-4e64503831b9', 'stored.append_on_retry', 'WAITING', 'celery', 0, DEFAULT, 101, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 66, '2026-12-27 21:07:38.539032+00', '2026-12-27 21:07:38.621334+00', NULL, NULL, '2026-12-27 21:07:38.610301+00', NULL, NULL, NULL, '2026-12-27 22:07:38.614733+00', NULL, '{"args":[],"kwargs":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"ef529213-d723-4d7c-b50c-4e64503831b9","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"15d785bd-14b1-4b40-b0c9-19c0eebf6ac1","parent_id":"15d785bd-14b1-4b40-b0c9-19c0eebf6ac1","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"ef529213-d723-4d7c-b50c-4e64503831b9","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8"},"subtask_type":null,"immutable":false}],"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{"sent_by": "15d785bd-14b1-4b40-b0c9-19c0eebf6ac1-1-c7ce66d0"}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'f5aaad41-f9f7-4445-93fd-c5e95b0c8a0b', NULL, NULL, NULL, NULL, NULL),
	('cdbecca5-8253-446b-999f-bb8acade1a9d', 'celery.report_ending', 'SUCCESS', 'celery', 100, DEFAULT, 100, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:38.458165+00', '2026-12-27 21:07:38.634212+00', NULL, NULL, '2026-12-27 21:07:38.608825+00', '2026-12-27 21:07:38.634212+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'f5aaad41-f9f7-4445-93fd-c5e95b0c8a0b', NULL, NULL, NULL, NULL, NULL),
	('9310ca01-6511-46ce-8e13-a3e1dbce2f74', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 99, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-27 21:07:38.378558+00', '2026-12-27 21:07:38.568067+00', NULL, NULL, '2026-12-27 21:07:38.424863+00', '2026-12-27 21:07:38.568067+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"9310ca01-6511-46ce-8e13-a3e1dbce2f74","shadow":null,"eta":null,"expires":null,"group":"6a443588-bf21-4807-b99b-dbc0fa48c015","group_index":1,"retries":0,"timelimit":[null,null],"root_id":"9310ca01-6511-46ce-8e13-a3e1dbce2f74","parent_id":null,"argsrepr":"([], ''member 2'')","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"9310ca01-6511-46ce-8e13-a3e1dbce2f74","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","group_id":"6a443588-bf21-4807-b99b-dbc0fa48c015"},"subtask_type":null,"immutable":false}}}}}', '"[''member 2'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'f5aaad41-f9f7-4445-93fd-c5e95b0c8a0b', NULL, NULL, NULL, NULL, NULL),
	('8d93b47e-f020-45d7-9c02-6e035dede215', 'celery.report_ending', 'ENQUEUED', 'celery', 100, DEFAULT, 104, 104, 104, '1383', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:38.666+00', '2026-12-27 21:07:38.666+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery revoked", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery revoked', 'stored.append', 'CANCELLED', 'celery', 0, DEFAULT, 103, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:38.650731+00', '2026-12-27 21:07:38.666403+00', NULL, NULL, NULL, '2026-12-27 21:07:38.666403+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"revoked"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery revoked","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery revoked","parent_id":null,"argsrepr":"[[], ''revoked'']","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery revoked","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''celery revoked'' was cancelled: revoked\""}],"state":{"workflow_id":{"value":"\"celery revoked\""},"reason":{"value":"\"revoked\""}}},"lost":[],"message":"run ''celery revoked'' was cancelled: revoked","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''celery revoked'' was cancelled: revoked\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["8d93b47e-f020-45d7-9c02-6e035dede215"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery queued', 'stored.append', 'ENQUEUED', 'celery', 0, DEFAULT, 105, 105, 105, '1386', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-27 21:07:38.674823+00', '2026-12-27 21:07:38.674823+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"queued"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery queued","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery queued","parent_id":null,"argsrepr":"[[], ''queued'']","kwargsrepr":"{}","origin":"gen13648@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery queued","reply_to":"9139c783-0590-3498-80dc-b1d48cd213c8","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('public.django_migrations_id_seq', 54, true);
SELECT pg_catalog.setval('public.durable_arrival_seq', 1, false);
SELECT pg_catalog.setval('public.durable_celery_chordmember_id_seq', 1, true);
SELECT pg_catalog.setval('public.durable_claim_seq', 66, true);
SELECT pg_catalog.setval('public.durable_line_seq', 105, true);
SELECT pg_catalog.setval('public.durable_message_id_seq', 4, true);
SELECT pg_catalog.setval('public.durable_rate_start_id_seq', 2, true);
SELECT pg_catalog.setval('public.durable_rate_waiter_id_seq', 2, true);
SELECT pg_catalog.setval('public.durable_undo_id_seq', 16, true);
ALTER TABLE ONLY public.django_migrations
    ADD CONSTRAINT django_migrations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_app_version
    ADD CONSTRAINT durable_app_version_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.durable_celery_chord
    ADD CONSTRAINT durable_celery_chord_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_celery_chordmember
    ADD CONSTRAINT durable_celery_chordmember_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_celery_chordmember
    ADD CONSTRAINT durable_celery_member UNIQUE (chord_id, task_id);
ALTER TABLE ONLY public.durable_celery_result
    ADD CONSTRAINT durable_celery_result_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.durable_event_history
    ADD CONSTRAINT durable_event_history_pkey PRIMARY KEY (workflow_id, key, step);
ALTER TABLE ONLY public.durable_event
    ADD CONSTRAINT durable_event_pkey PRIMARY KEY (workflow_id, key);
ALTER TABLE ONLY public.durable_executor
    ADD CONSTRAINT durable_executor_pkey PRIMARY KEY (id);
ALTER TABLE public.durable_workflow_status
    ADD CONSTRAINT durable_in_line CHECK ((((status = 'ENQUEUED'::text) AND (line IS NOT NULL) AND (group_line IS NOT NULL) AND (enqueued_xid IS NOT NULL)) OR ((NOT (status = 'ENQUEUED'::text)) AND (line IS NULL) AND (group_line IS NULL) AND (enqueued_xid IS NULL)))) NOT VALID;
ALTER TABLE ONLY public.durable_limit_hold
    ADD CONSTRAINT durable_limit_hold_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.durable_limit
    ADD CONSTRAINT durable_limit_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.durable_lost_worker
    ADD CONSTRAINT durable_lost_worker_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_message
    ADD CONSTRAINT durable_message_pkey PRIMARY KEY (id);
ALTER TABLE public.durable_workflow_status
    ADD CONSTRAINT durable_owned_while_running CHECK ((((claim_token IS NOT NULL) AND (executor_id IS NOT NULL) AND (status = 'PENDING'::text)) OR ((NOT (status = 'PENDING'::text)) AND (claim_token IS NULL)))) NOT VALID;
ALTER TABLE ONLY public.durable_queue
    ADD CONSTRAINT durable_queue_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.durable_rate_start
    ADD CONSTRAINT durable_rate_start_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_rate_waiter
    ADD CONSTRAINT durable_rate_waiter_call UNIQUE (call);
ALTER TABLE ONLY public.durable_rate_waiter
    ADD CONSTRAINT durable_rate_waiter_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_schedule
    ADD CONSTRAINT durable_schedule_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.durable_step_output
    ADD CONSTRAINT durable_step_output_pkey PRIMARY KEY (workflow_id, step);
ALTER TABLE ONLY public.durable_stream_entry
    ADD CONSTRAINT durable_stream_entry_pkey PRIMARY KEY (workflow_id, key, "position");
ALTER TABLE ONLY public.durable_turn
    ADD CONSTRAINT durable_turn_pkey PRIMARY KEY (workflow_id, key);
ALTER TABLE ONLY public.durable_undo
    ADD CONSTRAINT durable_undo_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_workflow_status
    ADD CONSTRAINT durable_workflow_status_pkey PRIMARY KEY (id);
CREATE INDEX durable_about ON public.durable_workflow_status USING gin (((headers -> 'durable.about'::text))) WITH (fastupdate=off) WHERE (headers ? 'durable.about'::text);
CREATE INDEX durable_attributes ON public.durable_workflow_status USING gin (attributes jsonb_path_ops) WHERE (NOT (attributes = '{}'::jsonb));
CREATE INDEX durable_celery_chord_expires_at_b34ac2cb ON public.durable_celery_chord USING btree (expires_at);
CREATE INDEX durable_celery_chord_id_244c2736_like ON public.durable_celery_chord USING btree (id text_pattern_ops);
CREATE INDEX durable_celery_result_expires_at_897dde0a ON public.durable_celery_result USING btree (expires_at);
CREATE INDEX durable_celery_result_key_e0a1ac3f_like ON public.durable_celery_result USING btree (key text_pattern_ops);
CREATE INDEX durable_children ON public.durable_workflow_status USING btree (parent_id) WHERE (parent_id IS NOT NULL);
CREATE INDEX durable_created ON public.durable_workflow_status USING btree (created_at, id);
CREATE INDEX durable_deadline ON public.durable_workflow_status USING btree (deadline) WHERE ((deadline IS NOT NULL) AND (status = ANY (ARRAY['DELAYED'::text, 'ENQUEUED'::text, 'PENDING'::text, 'WAITING'::text])));
CREATE UNIQUE INDEX durable_deduplication ON public.durable_workflow_status USING btree (queue, deduplication_id) WHERE (deduplication_id IS NOT NULL);
CREATE INDEX durable_due ON public.durable_workflow_status USING btree (delay_until) WHERE (status = 'DELAYED'::text);
CREATE INDEX durable_expiry ON public.durable_workflow_status USING btree (expires_at) WHERE ((expires_at IS NOT NULL) AND (status = ANY (ARRAY['DELAYED'::text, 'ENQUEUED'::text])));
CREATE INDEX durable_failed ON public.durable_workflow_status USING btree (status, completed_at DESC, id DESC) WHERE (status = ANY (ARRAY['CANCELLED'::text, 'ERROR'::text, 'MAX_RECOVERY_ATTEMPTS_EXCEEDED'::text]));
CREATE INDEX durable_failed_cause ON public.durable_workflow_status USING btree ("left"(COALESCE(split_part(split_part(COALESCE(NULLIF(NULLIF(split_part(split_part(('^'::text || replace("left"(error, 300), '"type":"django_durable.exceptions:StepRetriesExhausted","root"'::text, '"type"'::text)), '^{"type":"'::text, 2), '"'::text, 1), ''::text), 'django_durable.exceptions:StepRetriesExhausted'::text),
CASE
    WHEN (("left"(error, 9) = '{"type":"'::text) OR ("substring"(error, '"type": ?"([^"]*)"'::text) = 'django_durable.exceptions:StepRetriesExhausted'::text)) THEN COALESCE(NULLIF(split_part(split_part(error, '"cause":{"type":"'::text, 2), '"'::text, 1), ''::text), "substring"(error, ' the last error was (\w+)\('::text), 'StepRetriesExhausted'::text)
    ELSE "substring"(error, '"type": ?"([^"]*)"'::text)
END), ':'::text, '-1'::integer), '.'::text, '-1'::integer), ''::text), 200), completed_at DESC, id DESC, name) WHERE (status = 'ERROR'::text);
CREATE INDEX durable_failed_undo ON public.durable_workflow_status USING btree (completed_at DESC, id DESC) WHERE ((name = 'django_durable.undo'::text) AND (status = ANY (ARRAY['CANCELLED'::text, 'ERROR'::text, 'MAX_RECOVERY_ATTEMPTS_EXCEEDED'::text])));
CREATE INDEX durable_group_line ON public.durable_workflow_status USING btree (queue, group_key, rank, group_line) INCLUDE (id, partition_key, limit_key, app_version, expires_at) WHERE (group_line IS NOT NULL);
CREATE INDEX durable_in_flight ON public.durable_workflow_status USING btree (queue, claim_seq) INCLUDE (partition_key, limit_key, group_key, executor_id, status) WHERE ((claim_seq IS NOT NULL) AND (queue IS NOT NULL));
CREATE INDEX durable_kept ON public.durable_workflow_status USING btree (((headers -> 'keep'::text)), completed_at) WHERE ((headers ? 'keep'::text) AND (status = 'SUCCESS'::text));
CREATE INDEX durable_lease ON public.durable_executor USING btree (lease_expires_at);
CREATE INDEX durable_limit_hold_key_807eb3a5_like ON public.durable_limit_hold USING btree (key text_pattern_ops);
CREATE INDEX durable_limit_in_flight ON public.durable_workflow_status USING btree (limit_key, claim_seq) INCLUDE (queue, status) WHERE ((claim_seq IS NOT NULL) AND (limit_key IS NOT NULL));
CREATE INDEX durable_limit_key ON public.durable_workflow_status USING btree (limit_key, created_at DESC, id DESC) WHERE (limit_key IS NOT NULL);
CREATE INDEX durable_limit_patterns ON public.durable_limit USING btree (key) WHERE pattern;
CREATE INDEX durable_line ON public.durable_workflow_status USING btree (queue, rank, line) INCLUDE (id, partition_key, limit_key, app_version, expires_at) WHERE (line IS NOT NULL);
CREATE INDEX durable_mailbox ON public.durable_message USING btree (workflow_id, topic, id);
CREATE UNIQUE INDEX durable_message_once ON public.durable_message USING btree (workflow_id, idempotency_key) WHERE (idempotency_key IS NOT NULL);
CREATE INDEX durable_message_unread ON public.durable_message USING btree (workflow_id, topic, id) WHERE (consumed_step IS NULL);
CREATE INDEX durable_of_schedule ON public.durable_workflow_status USING btree (schedule_name, created_at DESC, id DESC) WHERE (schedule_name IS NOT NULL);
CREATE INDEX durable_owned ON public.durable_workflow_status USING btree (executor_id) WHERE (executor_id IS NOT NULL);
CREATE INDEX durable_partition ON public.durable_workflow_status USING btree (partition_key, created_at DESC, id DESC) WHERE (partition_key IS NOT NULL);
CREATE INDEX durable_rate_waiter_line ON public.durable_rate_waiter USING btree (key, id);
CREATE INDEX durable_rate_waiter_run ON public.durable_rate_waiter USING btree (workflow_id);
CREATE INDEX durable_rate_window ON public.durable_rate_start USING btree (bucket, started_at);
CREATE INDEX durable_schedule_due ON public.durable_schedule USING btree (next_at NULLS FIRST) WHERE ((paused_at IS NULL) AND (problem IS NULL));
CREATE INDEX durable_settled ON public.durable_workflow_status USING btree (completed_at) WHERE (completed_at IS NOT NULL);
CREATE INDEX durable_tail ON public.durable_workflow_status USING btree (enqueued_xid) WHERE (enqueued_xid IS NOT NULL);
CREATE INDEX durable_timed_out ON public.durable_workflow_status USING btree (completed_at DESC, id DESC) WHERE ((deadline <= completed_at) AND (status = 'CANCELLED'::text));
CREATE INDEX durable_turn_changed ON public.durable_turn USING btree (change_seq) WHERE (change_seq IS NOT NULL);
CREATE INDEX durable_turn_order ON public.durable_turn USING btree (key, state, "position") WHERE (NOT (state = 'left'::text));
CREATE INDEX durable_undo_of_run ON public.durable_undo USING btree (workflow_id, key);
CREATE UNIQUE INDEX durable_unique_call ON public.durable_workflow_status USING btree (((headers ->> 'unique_call'::text)), queue) WHERE ((deduplication_id IS NOT NULL) AND (headers ? 'unique_call'::text));
CREATE INDEX durable_unsuccessful ON public.durable_workflow_status USING btree (status, created_at DESC, id DESC) WHERE (status = ANY (ARRAY['CANCELLED'::text, 'ERROR'::text, 'MAX_RECOVERY_ATTEMPTS_EXCEEDED'::text]));
CREATE INDEX durable_versioned_follow_ups ON public.durable_workflow_status USING btree (app_version) WHERE ((completed_at IS NULL) AND (headers ? 'preferred_version'::text));
CREATE INDEX durable_waiters ON public.durable_workflow_status USING btree (wait_topic) WHERE ((status = 'WAITING'::text) AND (wait_topic IS NOT NULL));
CREATE INDEX durable_waiters_for_several ON public.durable_workflow_status USING gin (wait_topics) WITH (fastupdate=off) WHERE ((status = 'WAITING'::text) AND (wait_topic = 'any'::text));
CREATE INDEX durable_wake ON public.durable_workflow_status USING btree (queue, wake_at) WHERE ((claim_seq IS NOT NULL) AND (status = 'WAITING'::text));
CREATE INDEX durable_wake_into_line ON public.durable_workflow_status USING btree (queue, wake_at) WHERE ((claim_seq IS NULL) AND (status = 'WAITING'::text));
CREATE TRIGGER durable_check_format BEFORE UPDATE OF claim_token ON public.durable_workflow_status FOR EACH ROW WHEN (((old.claim_token IS NULL) AND (new.claim_token IS NOT NULL) AND ((old.headers ? 'min_format'::text) OR ((old.limit_key IS NOT NULL) AND (current_setting('durable.knows_patterns'::text, true) IS DISTINCT FROM 'on'::text))))) EXECUTE FUNCTION public.durable_check_format();
CREATE TRIGGER durable_hold_new_run BEFORE INSERT ON public.durable_workflow_status FOR EACH ROW WHEN (((new.headers ? 'turn'::text) OR (new.deduplication_id IS NOT NULL))) EXECUTE FUNCTION public.durable_hold_new_run();
CREATE TRIGGER durable_insert_follow_ups AFTER UPDATE OF completed_at ON public.durable_workflow_status FOR EACH ROW WHEN (((new.headers ?| '{undo,on_failure}'::text[]) AND (new.completed_at IS NOT NULL) AND ((new.status <> 'SUCCESS'::text) AND (new.status <> old.status)))) EXECUTE FUNCTION public.durable_insert_follow_ups();
CREATE TRIGGER durable_keep_undone BEFORE UPDATE OF completed_at ON public.durable_workflow_status FOR EACH ROW WHEN (((new.completed_at IS NULL) AND (old.headers ? 'undo'::text))) EXECUTE FUNCTION public.durable_keep_undone();
CREATE TRIGGER durable_register_first_format BEFORE INSERT ON public.durable_executor FOR EACH ROW WHEN ((new.is_worker IS NULL)) EXECUTE FUNCTION public.durable_register_first_format();
CREATE TRIGGER durable_schedule_changed BEFORE UPDATE ON public.durable_schedule FOR EACH ROW EXECUTE FUNCTION public.durable_schedule_changed();
CREATE TRIGGER durable_turn_on_delete AFTER DELETE ON public.durable_workflow_status FOR EACH ROW WHEN ((old.headers ? 'turn'::text)) EXECUTE FUNCTION public.durable_track_turn();
CREATE TRIGGER durable_turn_on_insert AFTER INSERT ON public.durable_workflow_status FOR EACH ROW WHEN ((new.headers ? 'turn'::text)) EXECUTE FUNCTION public.durable_track_turn();
CREATE TRIGGER durable_turn_on_update BEFORE UPDATE OF status, executor_id, headers ON public.durable_workflow_status FOR EACH ROW WHEN ((new.headers ? 'turn'::text)) EXECUTE FUNCTION public.durable_track_turn();
ALTER TABLE ONLY public.durable_celery_chordmember
    ADD CONSTRAINT durable_celery_chord_chord_id_593a4d93_fk_durable_c FOREIGN KEY (chord_id) REFERENCES public.durable_celery_chord(id) DEFERRABLE INITIALLY DEFERRED;
