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
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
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
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $_$
#variable_conflict use_column
DECLARE
    sent boolean;
    violated text;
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
    IF NOT sent THEN
        BEGIN
            INSERT INTO durable_message (workflow_id, topic, payload, serialization, idempotency_key, sent_at)
            VALUES ($1, coalesce($3, ''), $2::text, 'json', $4, clock_timestamp());
            sent := true;
        EXCEPTION WHEN unique_violation THEN
            GET STACKED DIAGNOSTICS violated = CONSTRAINT_NAME;
            IF violated <> 'durable_message_once' THEN
                RAISE;
            END IF;
        END;
    END IF;
    UPDATE durable_workflow_status AS w
    SET wake_at = clock_timestamp(), updated_at = clock_timestamp()
    WHERE sent AND w.id = $1 AND w.status || '' = 'WAITING' AND w.wait_topic IN ('message ' || coalesce($3, ''), 'any');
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
    CONSTRAINT durable_in_line CHECK ((((status = 'ENQUEUED'::text) AND (line IS NOT NULL) AND (group_line IS NOT NULL) AND (enqueued_xid IS NOT NULL)) OR ((NOT (status = 'ENQUEUED'::text)) AND (line IS NULL) AND (group_line IS NULL) AND (enqueued_xid IS NULL)))),
    CONSTRAINT durable_owned_while_running CHECK ((((claim_token IS NOT NULL) AND (executor_id IS NOT NULL) AND (status = 'PENDING'::text)) OR ((NOT (status = 'PENDING'::text)) AND (claim_token IS NULL)))),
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
    fingerprints text,
    digest text
)
WITH (autovacuum_vacuum_scale_factor='0.05', autovacuum_vacuum_insert_scale_factor='0.05');
COMMENT ON COLUMN public.durable_step_output.step IS 'Number of the durable call, from 1';
COMMENT ON COLUMN public.durable_step_output.child IS 'Id of the workflow this step started or awaited';
COMMENT ON COLUMN public.durable_step_output.key IS 'Task or key of the call, or null if its number identifies it';
COMMENT ON COLUMN public.durable_step_output.fingerprints IS 'Of an enqueue: hashes of its arguments, as JSON';
COMMENT ON COLUMN public.durable_step_output.digest IS 'Of a step: a keyed hash of its arguments';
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
	(18, 'durable', '0001_initial', '2026-12-30 16:37:55.412433+00'),
	(19, 'durable', '0002_limits_that_count', '2026-12-30 16:37:55.413736+00'),
	(20, 'durable', '0003_waits_for_several', '2026-12-30 16:37:55.414858+00'),
	(21, 'durable', '0004_rare_ends', '2026-12-30 16:37:55.415806+00'),
	(22, 'durable', '0005_delays_in_seconds', '2026-12-30 16:37:55.416696+00'),
	(23, 'durable', '0006_names_that_show', '2026-12-30 16:37:55.417587+00'),
	(24, 'durable', '0007_attempts_on_record', '2026-12-30 16:37:55.41849+00'),
	(25, 'durable', '0008_workers_tell_what_they_exclude', '2026-12-30 16:37:55.419515+00'),
	(26, 'durable', '0009_find_failures_and_keys', '2026-12-30 16:37:55.420424+00'),
	(27, 'durable', '0010_schedules_that_fire', '2026-12-30 16:37:55.421293+00'),
	(28, 'durable', '0011_keys_of_calls', '2026-12-30 16:37:55.422192+00'),
	(29, 'durable', '0012_places_of_cancelled_runs', '2026-12-30 16:37:55.423059+00'),
	(30, 'durable', '0013_no_arrivals', '2026-12-30 16:37:55.423895+00'),
	(31, 'durable', '0014_rights_of_commands', '2026-12-30 16:37:55.424728+00'),
	(32, 'durable', '0015_one_insert_of_runs', '2026-12-30 16:37:55.425588+00'),
	(33, 'durable', '0016_unstarted_runs_and_workers', '2026-12-30 16:37:55.426499+00'),
	(34, 'durable', '0017_formats', '2026-12-30 16:37:55.427327+00'),
	(35, 'durable', '0018_fingerprints', '2026-12-30 16:37:55.428147+00'),
	(36, 'durable', '0019_identifier_characters', '2026-12-30 16:37:55.428964+00'),
	(37, 'durable', '0020_unique_calls', '2026-12-30 16:37:55.429786+00'),
	(38, 'durable', '0021_schedule_start_times', '2026-12-30 16:37:55.430661+00'),
	(39, 'durable', '0022_activity_and_lost_workers', '2026-12-30 16:37:55.431492+00'),
	(40, 'durable', '0023_turns', '2026-12-30 16:37:55.432533+00'),
	(41, 'durable', '0024_follow_ups', '2026-12-30 16:37:55.433374+00'),
	(42, 'durable', '0025_step_limits', '2026-12-30 16:37:55.434291+00'),
	(43, 'durable', '0026_limit_patterns', '2026-12-30 16:37:55.435155+00'),
	(44, 'durable', '0027_versions_of_follow_ups', '2026-12-30 16:37:55.435965+00'),
	(45, 'durable', '0028_unread_messages_and_follow_ups', '2026-12-30 16:37:55.436766+00'),
	(46, 'durable', '0029_kept_runs', '2026-12-30 16:37:55.437573+00'),
	(47, 'durable', '0030_lighter_run_table', '2026-12-30 16:37:55.43844+00'),
	(48, 'durable', '0031_runs_about_rows', '2026-12-30 16:37:55.439246+00'),
	(49, 'durable', '0032_subjects_of_notifications', '2026-12-30 16:37:55.440075+00'),
	(50, 'durable', '0033_column_comments', '2026-12-30 16:37:55.440889+00'),
	(51, 'durable', '0034_unambiguous_indexes', '2026-12-30 16:37:55.441689+00'),
	(52, 'durable', '0035_plans_of_functions', '2026-12-30 16:37:55.442575+00'),
	(53, 'durable', '0036_argument_digests', '2026-12-30 16:37:55.478746+00'),
	(54, 'durable', '0037_message_conflicts', '2026-12-30 16:37:55.485949+00'),
	(57, 'durable', '0001_squashed_0035', '2026-12-30 16:37:55.555613+00'),
	(58, 'durable_celery', '0001_initial', '2026-12-30 16:37:59.601004+00');
INSERT INTO public.durable_celery_chord VALUES
	('b0807a90-82ed-49e4-9314-579ece949347', 3, 0, 1, false, NULL);
INSERT INTO public.durable_celery_chordmember VALUES
	(1, '2942d04f-dc6a-4df7-8acf-9d5bdfb4174c', 1, '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d7d', 'b0807a90-82ed-49e4-9314-579ece949347');
INSERT INTO public.durable_celery_result VALUES
	('celery-task-meta-celery succeeded', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b22737563636565646564225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d33305431363a33383a32302e3638323234302b30303a3030222c20227461736b5f6964223a202263656c65727920737563636565646564227d', '2125-07-24 16:38:20.683878+00'),
	('celery-task-meta-celery failed', '\x7b22737461747573223a20224641494c555245222c2022726573756c74223a207b226578635f74797065223a202256616c75654572726f72222c20226578635f6d657373616765223a205b226661696c6564225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652033362c20696e206465636c696e655c6e2020202072616973652056616c75654572726f72286e616d65295c6e56616c75654572726f723a206661696c65645c6e222c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d33305431363a33383a32302e3730383336332b30303a3030222c20227461736b5f6964223a202263656c657279206661696c6564227d', '2125-07-24 16:38:20.710258+00'),
	('celery-task-meta-celery retrying', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b227265747279696e67225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228277265747279696e6727295c6e222c20226368696c6472656e223a205b5b5b2263656c657279207265747279696e67222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c20227461736b5f6964223a202263656c657279207265747279696e67227d', '2125-07-24 16:38:20.74151+00'),
	('celery-task-meta-a8f64a0f-7286-4263-9c5d-4a5aaffeefac', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226c696e6b2031225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5b5b2232653366353633302d393364362d343434302d383133362d356464663862633133393334222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a2022323032362d31322d33305431363a33383a32302e3735353037362b30303a3030222c20227461736b5f6964223a202261386636346130662d373238362d343236332d396335642d346135616166666565666163227d', '2125-07-24 16:38:20.756604+00'),
	('celery-task-meta-c4c21b38-a369-4880-bd12-f1894cedccfe', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226d656d6265722031225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276d656d626572203127295c6e222c20226368696c6472656e223a205b5b5b2263346332316233382d613336392d343838302d626431322d663138393463656463636665222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c202267726f75705f6964223a202262303830376139302d383265642d343965342d393331342d353739656365393439333437222c20227461736b5f6964223a202263346332316233382d613336392d343838302d626431322d663138393463656463636665227d', '2125-07-24 16:38:20.776836+00'),
	('celery-task-meta-2942d04f-dc6a-4df7-8acf-9d5bdfb4174c', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d33305431363a33383a32302e3738373230362b30303a3030222c202267726f75705f6964223a202262303830376139302d383265642d343965342d393331342d353739656365393439333437222c20227461736b5f6964223a202232393432643034662d646336612d346466372d386163662d396435626466623431373463227d', '2125-07-24 16:38:20.787942+00'),
	('celery-task-meta-2e3f5630-93d6-4440-8136-5ddf8bc13934', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226c696e6b2032225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276c696e6b203227295c6e222c20226368696c6472656e223a205b5b5b2232653366353633302d393364362d343434302d383133362d356464663862633133393334222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c2022706172656e745f6964223a202261386636346130662d373238362d343236332d396335642d346135616166666565666163222c20227461736b5f6964223a202232653366353633302d393364362d343434302d383133362d356464663862633133393334227d', '2125-07-24 16:38:20.88337+00'),
	('revoked-celery revoked', '\x', '2026-12-30 19:38:20.919677+00'),
	('celery-task-meta-celery revoked', '\x7b22737461747573223a20225245564f4b4544222c2022726573756c74223a207b226578635f74797065223a20225461736b5265766f6b65644572726f72222c20226578635f6d657373616765223a205b227265766f6b6564225d2c20226578635f6d6f64756c65223a202263656c6572792e657863657074696f6e73227d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a206e756c6c2c2022646174655f646f6e65223a2022323032362d31322d33305431363a33383a32302e3934323030322b30303a3030222c20227461736b5f6964223a202263656c657279207265766f6b6564227d', '2125-07-24 16:38:20.943586+00');
INSERT INTO public.durable_event VALUES
	('stage', '"begun"', 'json', '2026-12-30 16:38:11.827222+00', 'step'),
	('stage', '"begun"', 'json', '2026-12-30 16:38:12.022395+00', 'parked'),
	('stage', '"begun"', 'json', '2026-12-30 16:38:12.252197+00', 'time'),
	('stage', '"begun"', 'json', '2026-12-30 16:38:12.291385+00', 'message'),
	('stage', '"begun"', 'json', '2026-12-30 16:38:12.314445+00', 'timeout'),
	('stage', '"begun"', 'json', '2026-12-30 16:38:12.339678+00', 'children'),
	('stage', '"begun"', 'json', '2026-12-30 16:38:12.361668+00', 'event'),
	('stage', '"begun"', 'json', '2026-12-30 16:38:12.384074+00', 'retry'),
	('stage', '"ended"', 'json', '2026-12-30 16:38:12.540193+00', 'nothing'),
	('stage', '"begun"', 'json', '2026-12-30 16:38:12.203468+00', 'forked'),
	('progress', '0.0', 'json', '2026-12-30 16:38:13.467262+00', 'batch failed'),
	('progress', '0.4', 'json', '2026-12-30 16:38:13.565252+00', 'batch paused'),
	('progress', '0.4', 'json', '2026-12-30 16:38:13.583281+00', 'selected'),
	('report', '{"erased":0,"kept":{"encrypted":"holder","encrypted row":"holder","d7554fcd-9a23-464d-9a39-4b839b0f0902":"unfinished","member":"needed"},"row_deleted":false}', 'json', '2026-12-30 16:38:14.901921+00', '01a2c7d1-05dc-793e-93b0-b4ea8167cbdc');
INSERT INTO public.durable_event_history VALUES
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:11.827439+00', 'step'),
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:12.022416+00', 'parked'),
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:12.203468+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:12.25222+00', 'time'),
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:12.291408+00', 'message'),
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:12.314468+00', 'timeout'),
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:12.339702+00', 'children'),
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:12.361691+00', 'event'),
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:12.384098+00', 'retry'),
	('stage', 10, '"ended"', 'json', '2026-12-30 16:38:12.540228+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-30 16:38:12.203468+00', 'forked'),
	('progress', 2, '0.0', 'json', '2026-12-30 16:38:13.467302+00', 'batch failed'),
	('progress', 2, '0.4', 'json', '2026-12-30 16:38:13.565287+00', 'batch paused'),
	('progress', 2, '0.4', 'json', '2026-12-30 16:38:13.583315+00', 'selected'),
	('report', 2, '{"erased":0,"kept":{"encrypted":"holder","encrypted row":"holder","d7554fcd-9a23-464d-9a39-4b839b0f0902":"unfinished","member":"needed"},"row_deleted":false}', 'json', '2026-12-30 16:38:14.901944+00', '01a2c7d1-05dc-793e-93b0-b4ea8167cbdc');
INSERT INTO public.durable_executor VALUES
	('afccd1fb-46b7-4b43-be88-995c9a2e7307', 'released', 8510, NULL, '["celery-payments"]', '2026-12-30 16:38:00.289684+00', '2026-12-30 16:38:00.289684+00', '2026-12-30 16:38:30.289684+00', '[]', true, 6, 10, 1000, NULL),
	('0b77c7db-3cd8-4c24-b292-c63f4cdd39d8', 'released', 8553, NULL, '[]', '2026-12-30 16:38:11.77304+00', '2026-12-30 16:38:11.77304+00', '2026-12-30 16:38:41.77304+00', '[]', true, 6, 10, 1000, NULL);
INSERT INTO public.durable_limit VALUES
	('stripe', 1, 2, '36500 days', false),
	('customer:*', 1, NULL, NULL, true),
	('mail', NULL, 1, '36500 days', false);
INSERT INTO public.durable_limit_hold VALUES
	('celery:stored.remind', '2126-12-06 16:37:59.622895+00'),
	('held', '2126-12-06 16:38:13.034225+00'),
	('pause	stored.newsletter', '9800-01-01 00:00:00+00');
INSERT INTO public.durable_message VALUES
	(1, 'a', '1', 'json', NULL, '2026-12-30 16:38:12.732142+00', 3, 'branches'),
	(2, '', '"yes"', 'json', NULL, '2026-12-30 16:38:12.833165+00', 2, '01a2c7d1-005a-7218-a529-7208dbb6a297'),
	(3, 'other', '"unread"', 'json', 'once', '2026-12-30 16:38:12.994548+00', NULL, 'time'),
	(4, 'a', '1', 'json', NULL, '2026-12-30 16:38:13.514186+00', 2, 'async'),
	(5, '', 'null', 'json', NULL, '2026-12-30 16:38:15.074437+00', 2, 'child b'),
	(6, '', 'null', 'json', NULL, '2026-12-30 16:38:15.077975+00', 2, 'child d'),
	(7, '', 'null', 'json', NULL, '2026-12-30 16:38:15.233053+00', NULL, 'paused woken'),
	(8, '', 'null', 'json', NULL, '2026-12-30 16:38:15.236155+00', NULL, 'paused new'),
	(12, 'c', '"c"', 'json', NULL, '2026-12-30 16:38:15.259226+00', 5, 'one done'),
	(9, 'b', '"b"', 'json', NULL, '2026-12-30 16:38:15.251392+00', 3, 'several done'),
	(10, 'c', '"c"', 'json', NULL, '2026-12-30 16:38:15.253925+00', 5, 'several done'),
	(11, 'e', '"e"', 'json', NULL, '2026-12-30 16:38:15.256439+00', 9, 'several done'),
	(13, 'a', '"a"', 'json', NULL, '2026-12-30 16:38:16.37726+00', 1, 'one done');
INSERT INTO public.durable_queue VALUES
	('default', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:37:55.753005+00', '2026-12-30 16:37:55.75303+00'),
	('celery-payments', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-30 16:38:00.439643+00', NULL, true, false, '2026-12-30 16:37:59.611782+00', '2026-12-30 16:37:59.611807+00'),
	('celery-redelivery', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-30 16:38:07.225691+00', NULL, true, false, '2026-12-30 16:38:03.135275+00', '2026-12-30 16:38:03.135312+00'),
	('mail', 2, NULL, 5, '00:01:00', NULL, NULL, NULL, NULL, true, NULL, NULL, true, false, '2026-12-30 16:38:12.126639+00', '2026-12-30 16:38:12.126657+00'),
	('closed', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-30 16:38:12.132472+00', NULL, true, false, '2026-12-30 16:38:12.129655+00', '2026-12-30 16:38:12.12967+00'),
	('shop', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:38:12.999845+00', '2026-12-30 16:38:12.999869+00'),
	('rows', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:38:13.694962+00', '2026-12-30 16:38:13.694985+00'),
	('encrypted', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:38:13.850746+00', '2026-12-30 16:38:13.85077+00'),
	('erasures', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:38:13.932333+00', '2026-12-30 16:38:13.932354+00'),
	('members', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-30 16:38:13.990555+00', NULL, true, false, '2026-12-30 16:38:13.93655+00', '2026-12-30 16:38:13.93657+00'),
	('family', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:38:14.93322+00', '2026-12-30 16:38:14.93325+00'),
	('newsletters', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:38:15.185346+00', '2026-12-30 16:38:15.185384+00'),
	('races', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:38:15.243018+00', '2026-12-30 16:38:15.243039+00'),
	('tenants', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:38:18.088018+00', '2026-12-30 16:38:18.088063+00'),
	('celery', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-30 16:38:20.574+00', '2026-12-30 16:38:20.57402+00');
INSERT INTO public.durable_rate_start VALUES
	(1, 'limitstripe', '2026-12-30 16:38:12.474739+00'),
	(2, 'limitmail', '2026-12-30 16:38:13.217772+00');
INSERT INTO public.durable_rate_waiter VALUES
	(1, 'mail', 'over rate-1-72231043', 'over rate', 'post', 1, '2126-12-06 16:38:13.217772+00'),
	(2, 'held', 'held step-1-72231043', 'held step', 'post', 1, '2126-12-06 16:38:13.034226+00');
INSERT INTO public.durable_schedule VALUES
	('paused', 'stored.report', NULL, '30 2 * * mon', NULL, 'Asia/Tokyo', '{"args":[],"kwargs":{"value":{"$":"timedelta","v":[1,0,0]}}}', 'json', 'latest', '00:01:00', '2026-12-30 16:37:55.897362+00', NULL, NULL, false, '2026-12-30 16:37:55.891396+00', '2026-12-30 16:37:55.891419+00', NULL, '{}', NULL, '2026-12-30 16:37:55.897062+00'),
	('yearly', 'stored.report', NULL, '0 0 1 1 *', NULL, 'UTC', '{"args":["declared"],"kwargs":{}}', 'json', 'latest', NULL, '2026-12-30 16:37:55.913443+00', NULL, NULL, true, '2026-12-30 16:37:55.9075+00', '2026-12-30 16:37:55.907527+00', NULL, '{}', NULL, '2026-12-30 16:37:55.91319+00'),
	('often', 'stored.report', NULL, NULL, '00:00:01', 'UTC', '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', 'json', 'latest', NULL, NULL, '2026-12-30 16:37:56+00', NULL, false, '2026-12-30 16:37:55.880272+00', '2026-12-30 16:37:55.880312+00', '2026-12-30 16:37:57+00', '{"priority": 7}', NULL, '2026-12-30 16:37:55.880821+00');
INSERT INTO public.durable_step_output VALUES
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:06.082106+00', '2026-12-30 16:38:06.082106+00', 'celery redelivered', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"WorkerLostError(\"The task''s process exited unexpectedly with exit code -9.\")","due":1798648687.075188,"delay":0,"next":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen8526@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"5c14ce16-46bc-306e-89c5-49b0ca846bae","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null},"redelivered":true,"losses":1,"key":"celery redelivered-1-c7ce66d0"}},"exception":"{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-30 16:38:03.799178+00', '2026-12-30 16:38:06.087575+00', 'celery redelivered', NULL, NULL, NULL),
	(-3, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:07.245821+00', '2026-12-30 16:38:07.245821+00', 'celery redelivered', NULL, NULL, NULL),
	(3, 'attempt', '{"state":"RETRY","error":"WorkerLostError(\"The task''s process exited unexpectedly with exit code -9.\")","due":1798648689.2429688,"delay":0,"next":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen8526@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"5c14ce16-46bc-306e-89c5-49b0ca846bae","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null},"redelivered":true,"losses":2,"key":"celery redelivered-1-c7ce66d0"}},"exception":"{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-30 16:38:07.117319+00', '2026-12-30 16:38:07.251008+00', 'celery redelivered', NULL, NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:11.827184+00', '2026-12-30 16:38:11.827184+00', 'step', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:11.837113+00', '2026-12-30 16:38:11.837113+00', 'step', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-30 16:38:11.846061+00', '2026-12-30 16:38:11.846133+00', 'step', NULL, NULL, '34547f4cb6bff9bc'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-30 16:38:11.852808+00', '2026-12-30 16:38:11.864365+00', 'step', NULL, NULL, '28706e5da0bf656a'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:11.871002+00', '2026-12-30 16:38:11.871002+00', 'step', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-30 16:38:11.869896+00', '2026-12-30 16:38:11.877015+00', 'step', NULL, NULL, '8dfc5ae83057c49a'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:11.879264+00', '2026-12-30 16:38:11.879789+00', 'step', NULL, NULL, 'bdc42e0507832147'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-30 16:38:11.886687+00', '2026-12-30 16:38:11.886689+00', 'step', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"step-8"', NULL, 'json', 'step-8', 1, '2026-12-30 16:38:11.898493+00', '2026-12-30 16:38:11.898494+00', 'step', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'step-8', 1, '2026-12-30 16:38:11.923845+00', '2026-12-30 16:38:11.923846+00', 'step', NULL, NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.022356+00', '2026-12-30 16:38:12.022356+00', 'parked', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.030309+00', '2026-12-30 16:38:12.030309+00', 'parked', NULL, NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.20342+00', '2026-12-30 16:38:12.20342+00', 'nothing', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.20688+00', '2026-12-30 16:38:12.20688+00', 'nothing', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.210541+00', '2026-12-30 16:38:12.210652+00', 'nothing', NULL, NULL, 'fcd2c7bfe2d242ff'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.213995+00', '2026-12-30 16:38:12.214158+00', 'nothing', NULL, NULL, '1b79e716a681ac9e'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.330083+00', '2026-12-30 16:38:12.330084+00', 'timeout', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"timeout-8"', NULL, 'json', 'timeout-8', 1, '2026-12-30 16:38:12.333375+00', '2026-12-30 16:38:12.333376+00', 'timeout', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.339656+00', '2026-12-30 16:38:12.339656+00', 'children', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.341411+00', '2026-12-30 16:38:12.341412+00', 'children', NULL, NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.218922+00', '2026-12-30 16:38:12.218922+00', 'nothing', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-30 16:38:12.216207+00', '2026-12-30 16:38:12.222421+00', 'nothing', NULL, NULL, '6c52ed31a51e240a'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:12.224465+00', '2026-12-30 16:38:12.225002+00', 'nothing', NULL, NULL, 'ac3b933814ca5b0e'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.226762+00', '2026-12-30 16:38:12.226763+00', 'nothing', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-30 16:38:12.235689+00', '2026-12-30 16:38:12.23569+00', 'nothing', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.252172+00', '2026-12-30 16:38:12.252173+00', 'time', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.254176+00', '2026-12-30 16:38:12.254176+00', 'time', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.255642+00', '2026-12-30 16:38:12.255715+00', 'time', NULL, NULL, '59d101a34d3f7356'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.257065+00', '2026-12-30 16:38:12.2572+00', 'time', NULL, NULL, 'a1d2e10ffb1b8709'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.261168+00', '2026-12-30 16:38:12.261168+00', 'time', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-30 16:38:12.258819+00', '2026-12-30 16:38:12.263981+00', 'time', NULL, NULL, 'fb4a6c37265bd3f2'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:12.26597+00', '2026-12-30 16:38:12.266484+00', 'time', NULL, NULL, '937e8f21ed346aa0'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.268082+00', '2026-12-30 16:38:12.268083+00', 'time', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"time-8"', NULL, 'json', 'time-8', 1, '2026-12-30 16:38:12.277653+00', '2026-12-30 16:38:12.277654+00', 'time', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.291361+00', '2026-12-30 16:38:12.291361+00', 'message', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.293352+00', '2026-12-30 16:38:12.293352+00', 'message', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.294812+00', '2026-12-30 16:38:12.29489+00', 'message', NULL, NULL, '114c61b1011abed7'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.296184+00', '2026-12-30 16:38:12.29632+00', 'message', NULL, NULL, '37fb613ce2455887'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.29937+00', '2026-12-30 16:38:12.29937+00', 'message', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-30 16:38:12.297842+00', '2026-12-30 16:38:12.301393+00', 'message', NULL, NULL, '5986449e07cf0fb3'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:12.303227+00', '2026-12-30 16:38:12.303746+00', 'message', NULL, NULL, '297cdd994aa5bfff'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.305281+00', '2026-12-30 16:38:12.305283+00', 'message', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"message-8"', NULL, 'json', 'message-8', 1, '2026-12-30 16:38:12.308325+00', '2026-12-30 16:38:12.308326+00', 'message', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.314424+00', '2026-12-30 16:38:12.314424+00', 'timeout', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.316205+00', '2026-12-30 16:38:12.316205+00', 'timeout', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.317557+00', '2026-12-30 16:38:12.317611+00', 'timeout', NULL, NULL, '5a5fe344115def4d'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.318881+00', '2026-12-30 16:38:12.319012+00', 'timeout', NULL, NULL, '42f82450c8fee100'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.322024+00', '2026-12-30 16:38:12.322024+00', 'timeout', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-30 16:38:12.320556+00', '2026-12-30 16:38:12.324196+00', 'timeout', NULL, NULL, '817a79c568c499e3'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:12.326144+00', '2026-12-30 16:38:12.326607+00', 'timeout', NULL, NULL, '4d4a1394a422f6c8'),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.342715+00', '2026-12-30 16:38:12.342793+00', 'children', NULL, NULL, 'a1b7e817f87eb6f8'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.344189+00', '2026-12-30 16:38:12.344317+00', 'children', NULL, NULL, 'dae62fb18f74fad4'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.347167+00', '2026-12-30 16:38:12.347168+00', 'children', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-30 16:38:12.345807+00', '2026-12-30 16:38:12.34909+00', 'children', NULL, NULL, '9f82393bda66778c'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:12.350877+00', '2026-12-30 16:38:12.351314+00', 'children', NULL, NULL, '3bd3b3581587f744'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.352801+00', '2026-12-30 16:38:12.352802+00', 'children', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"children-8"', NULL, 'json', 'children-8', 1, '2026-12-30 16:38:12.355807+00', '2026-12-30 16:38:12.355808+00', 'children', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.361647+00', '2026-12-30 16:38:12.361647+00', 'event', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.363362+00', '2026-12-30 16:38:12.363362+00', 'event', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.36465+00', '2026-12-30 16:38:12.364703+00', 'event', NULL, NULL, 'e61c34d653844dda'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.365974+00', '2026-12-30 16:38:12.3661+00', 'event', NULL, NULL, 'eee409d37a254853'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.368951+00', '2026-12-30 16:38:12.368951+00', 'event', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-30 16:38:12.367555+00', '2026-12-30 16:38:12.370852+00', 'event', NULL, NULL, '98f3ddd9a3585be4'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:12.372632+00', '2026-12-30 16:38:12.373062+00', 'event', NULL, NULL, '17728918061535bb'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.374616+00', '2026-12-30 16:38:12.374618+00', 'event', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"event-8"', NULL, 'json', 'event-8', 1, '2026-12-30 16:38:12.377783+00', '2026-12-30 16:38:12.377784+00', 'event', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.384053+00', '2026-12-30 16:38:12.384053+00', 'retry', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.385797+00', '2026-12-30 16:38:12.385798+00', 'retry', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.387099+00', '2026-12-30 16:38:12.387153+00', 'retry', NULL, NULL, 'b5c5eb21f12c16cc'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.388425+00', '2026-12-30 16:38:12.388556+00', 'retry', NULL, NULL, 'd176989997fe8304'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.391446+00', '2026-12-30 16:38:12.391446+00', 'retry', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-30 16:38:12.390023+00', '2026-12-30 16:38:12.393385+00', 'retry', NULL, NULL, 'c1fc8ea716e21cb9'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:12.395215+00', '2026-12-30 16:38:12.395655+00', 'retry', NULL, NULL, 'f6e1046a771379cf'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.397135+00', '2026-12-30 16:38:12.397136+00', 'retry', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"retry-8"', NULL, 'json', 'retry-8', 1, '2026-12-30 16:38:12.400226+00', '2026-12-30 16:38:12.400227+00', 'retry', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'fetch', '"a 1"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.40797+00', '2026-12-30 16:38:12.408582+00', 'branches', '/branch.1:1', NULL, '39768351ae644764'),
	(2, 'fetch', '"b 1"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.408143+00', '2026-12-30 16:38:12.410142+00', 'branches', '/branch.2:1', NULL, '88a9adb89b202164'),
	(1, 'work', '"before"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.432271+00', '2026-12-30 16:38:12.432325+00', 'fails', NULL, NULL, '5db339609318d9bb'),
	(2, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:12.434673+00', '2026-12-30 16:38:12.435123+00', 'fails', NULL, NULL, '24f285ef6f47f422'),
	(9, 'durable.result', '"child"', NULL, 'json', 'nothing-8', 1, '2026-12-30 16:38:12.538112+00', '2026-12-30 16:38:12.538114+00', 'nothing', NULL, NULL, NULL),
	(10, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.54017+00', '2026-12-30 16:38:12.54017+00', 'nothing', NULL, NULL, NULL),
	(11, 'durable.close_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.541929+00', '2026-12-30 16:38:12.541929+00', 'nothing', NULL, NULL, NULL),
	(12, 'work', '"last"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.543252+00', '2026-12-30 16:38:12.543332+00', 'nothing', NULL, NULL, 'cc19a24867292c94'),
	(9, 'durable.result', '"child"', NULL, 'json', 'time-8', 1, '2026-12-30 16:38:12.551742+00', '2026-12-30 16:38:12.551744+00', 'time', NULL, NULL, NULL),
	(10, 'durable.sleep', '1798652292.55259', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.553625+00', '2026-12-30 16:38:12.553627+00', 'time', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'message-8', 1, '2026-12-30 16:38:12.562874+00', '2026-12-30 16:38:12.562875+00', 'message', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'timeout-8', 1, '2026-12-30 16:38:12.573595+00', '2026-12-30 16:38:12.573597+00', 'timeout', NULL, NULL, NULL),
	(11, 'durable.recv.timer', '1798652292.577509', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.578629+00', '2026-12-30 16:38:12.578631+00', 'timeout', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'children-8', 1, '2026-12-30 16:38:12.588379+00', '2026-12-30 16:38:12.58838+00', 'children', NULL, NULL, NULL),
	(10, 'durable.enqueue', '"child"', NULL, 'json', 'child', 1, '2026-12-30 16:38:12.596003+00', '2026-12-30 16:38:12.596005+00', 'children', NULL, '{"keys": ["18047ee17a8bac731eef"]}', NULL),
	(11, 'durable.enqueue', '"children-11"', NULL, 'json', 'children-11', 1, '2026-12-30 16:38:12.600044+00', '2026-12-30 16:38:12.600046+00', 'children', NULL, '{"keys": ["a0fe835dfdc301b96518"]}', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'event-8', 1, '2026-12-30 16:38:12.622581+00', '2026-12-30 16:38:12.622583+00', 'event', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'retry-8', 1, '2026-12-30 16:38:12.633687+00', '2026-12-30 16:38:12.633688+00', 'retry', NULL, NULL, NULL),
	(-10, 'durable.retries', '{"until": 1798652197.0177782, "failures": 1, "outages": 0, "step": "later", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"later\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"later\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 73, in later\\n    raise ConnectionError(name)\\nConnectionError: later\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.63715+00', '2026-12-30 16:38:12.63715+00', 'retry', NULL, NULL, NULL),
	(3, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.780241+00', '2026-12-30 16:38:12.780241+00', 'branches', '/branch.1:2', NULL, NULL),
	(7, 'fetch', '"a 2"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.782469+00', '2026-12-30 16:38:12.782804+00', 'branches', '/branch.1:4', NULL, 'a6f893bfd5823bfd');
INSERT INTO public.durable_step_output VALUES
	(1, 'ask', '"ended"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.902332+00', '2026-12-30 16:38:12.902386+00', '01a2c7d1-005a-7218-a529-7208dbb6a297', '=ended:1', NULL, 'ee958b5134e30e16'),
	(2, 'durable.recv', '"yes"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.904542+00', '2026-12-30 16:38:12.904542+00', '01a2c7d1-005a-7218-a529-7208dbb6a297', '=ended:2', NULL, NULL),
	(1, 'ask', '"waiting"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.909451+00', '2026-12-30 16:38:12.909502+00', '01a2c7d1-0066-7b24-bb27-b5ac10db866a', '=waiting:1', NULL, '1e256f049d8ba43e'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.20342+00', '2026-12-30 16:38:12.20342+00', 'forked', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.20688+00', '2026-12-30 16:38:12.20688+00', 'forked', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.210541+00', '2026-12-30 16:38:12.210652+00', 'forked', NULL, NULL, 'fcd2c7bfe2d242ff'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.213995+00', '2026-12-30 16:38:12.214158+00', 'forked', NULL, NULL, '1b79e716a681ac9e'),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-30 16:38:12.216207+00', '2026-12-30 16:38:12.222421+00', 'forked', NULL, NULL, '6c52ed31a51e240a'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:12.224465+00', '2026-12-30 16:38:12.225002+00', 'forked', NULL, NULL, 'ac3b933814ca5b0e'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-30 16:38:12.226762+00', '2026-12-30 16:38:12.226763+00', 'forked', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-30 16:38:12.235689+00', '2026-12-30 16:38:12.23569+00', 'forked', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.08173+00', '2026-12-30 16:38:13.08216+00', 'undone', NULL, '{"undone_with": "undone"}', '54124da81d2c6540'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.092306+00', '2026-12-30 16:38:13.0964+00', 'undone', NULL, '{"undone_with": "undone"}', '30f8546bc7fae76d'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.11042+00', '2026-12-30 16:38:13.110778+00', 'undo failed', NULL, '{"undone_with": "undo failed"}', '850a51327dae61e9'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.115409+00', '2026-12-30 16:38:13.117598+00', 'undo failed', NULL, '{"undone_with": "undo failed"}', '385725d0fd958857'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.126847+00', '2026-12-30 16:38:13.12726+00', 'undo pending', NULL, '{"undone_with": "undo pending"}', 'a172250de8dff1ff'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.131605+00', '2026-12-30 16:38:13.133828+00', 'undo pending', NULL, '{"undone_with": "undo pending"}', 'a09e2029162b8a4b'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.139095+00', '2026-12-30 16:38:13.139393+00', 'bought', NULL, '{"undone_with": "bought"}', '19e819008a238ead'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.143429+00', '2026-12-30 16:38:13.145475+00', 'bought', NULL, '{"undone_with": "bought"}', '05b4f790903dd204'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.150316+00', '2026-12-30 16:38:13.150621+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}', '0cb785ebaff52196'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.154541+00', '2026-12-30 16:38:13.156587+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}', '084b8c546cc0a433'),
	(1, 'record', '"begin 1"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.161289+00', '2026-12-30 16:38:13.161364+00', 'ordered 1', NULL, NULL, '279522bda3d8bb65'),
	(1, 'record', '"begin first"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.166225+00', '2026-12-30 16:38:13.166274+00', 'followed', NULL, NULL, '6e7b4e53d1416a1a'),
	(1, 'record', '"begin old"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.1711+00', '2026-12-30 16:38:13.171151+00', 'replaced', NULL, NULL, 'a794b7d6282b04a1'),
	(1, 'record', '"begin a 1"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.176047+00', '2026-12-30 16:38:13.1761+00', 'customer a 1', NULL, NULL, 'e1ad277c3e68cee3'),
	(1, 'record', '"begin b 1"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.181375+00', '2026-12-30 16:38:13.181427+00', 'customer b 1', NULL, NULL, 'f8aadcecc22f1038'),
	(1, 'post', '"post within rate"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.21949+00', '2026-12-30 16:38:13.219574+00', 'within rate', NULL, NULL, '6fd7f08fff7a5b7e'),
	(1, 'refund', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.22803+00', '2026-12-30 16:38:13.22809+00', '1aa366d2-a342-4762-8c74-436a5be23c24', NULL, NULL, '5e45c64b15227fbe'),
	(2, 'release', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.230637+00', '2026-12-30 16:38:13.230789+00', '1aa366d2-a342-4762-8c74-436a5be23c24', NULL, NULL, 'b83ebaa59747f0bb'),
	(1, 'refund', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:13.239648+00', '2026-12-30 16:38:13.240106+00', '3c8a3e1e-a0a5-43da-9000-13fbe81ac11e', NULL, NULL, '2e233d872d1dc451'),
	(1, 'record', '"close undone"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.272939+00', '2026-12-30 16:38:13.272995+00', '7ddf7e5f-7581-4f96-b228-25819ce497a3', NULL, NULL, '4aeaa0ad448d8259'),
	(1, 'record', '"close undo failed"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.281149+00', '2026-12-30 16:38:13.281206+00', '65dda2e3-ec92-42de-92c6-b66cc36e0a98', NULL, NULL, '3b31c6173f6299df'),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 0, "is_done": false, "after": null, "last": 10}', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.461441+00', '2026-12-30 16:38:13.470401+00', 'batch failed', NULL, NULL, NULL),
	(1, 'record', '"begin e"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.054314+00', '2026-12-30 16:38:15.054381+00', 'child e', NULL, NULL, 'a73ff1b47d13ae22'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.100965+00', '2026-12-30 16:38:15.100965+00', 'child b', NULL, NULL, NULL),
	(4, 'record', '"end b"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.102403+00', '2026-12-30 16:38:15.102458+00', 'child b', NULL, NULL, 'fa7d9e3a0faa8dab'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.108732+00', '2026-12-30 16:38:15.108732+00', 'child d', NULL, NULL, NULL),
	(4, 'record', '"end d"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.110058+00', '2026-12-30 16:38:15.110113+00', 'child d', NULL, NULL, 'c3662486f76d6e31'),
	(7, 'durable.result', '"end b"', NULL, 'json', 'child b', 1, '2026-12-30 16:38:15.159448+00', '2026-12-30 16:38:15.159449+00', 'async parent', NULL, NULL, NULL),
	(1, 'record', '"write May"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.208562+00', '2026-12-30 16:38:15.208613+00', 'paused woken', NULL, NULL, '53ef47d4f6b94fd0'),
	(2, 'increment', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"django_durable/workflows/steps/attempts.py\", line 130, in attempt\n    return self.invoke(), None\n           ^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/batches.py\", line 262, in invoke\n    return self.call_atomically()\n           ^^^^^^^^^^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/call.py\", line 216, in call_atomically\n    with running_step(step):\n  File \"django_durable/workflows/runtime/context.py\", line 136, in __enter__\n    interrupt(self._step, \"before\")\n  File \"django_durable/testing/faults.py\", line 162, in interrupt\n    raise fault\nValueError: bad row\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:13.475991+00', '2026-12-30 16:38:13.476576+00', 'batch failed', NULL, NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 2, "last": 5}', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.554154+00', '2026-12-30 16:38:13.567011+00', 'batch paused', NULL, NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 12, "last": null}', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.575355+00', '2026-12-30 16:38:13.58487+00', 'selected', NULL, NULL, NULL),
	(1, 'quote', '"quote first"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.592851+00', '2026-12-30 16:38:13.593156+00', 'async', NULL, NULL, 'a994b2e24e0065ee'),
	(2, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.596882+00', '2026-12-30 16:38:13.596883+00', 'async', '/branch.1:1', NULL, NULL),
	(6, 'quote', '"quote a"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.598622+00', '2026-12-30 16:38:13.59919+00', 'async', '/branch.1:3', NULL, 'c6dc3caf0ed954af'),
	(1, 'durable.now', '"2026-12-30T16:38:13.605957+00:00"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.607168+00', '2026-12-30 16:38:13.60717+00', 'snoozed', NULL, NULL, NULL),
	(2, 'durable.uuid4', '"1ea9d71d-4766-4e99-ba1a-0a0032e9d104"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.609058+00', '2026-12-30 16:38:13.60906+00', 'snoozed', NULL, NULL, NULL),
	(3, 'durable.random', '0.2027838357711036', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.610355+00', '2026-12-30 16:38:13.610356+00', 'snoozed', NULL, NULL, NULL),
	(4, 'record', '"2026-12-30 16:38:13.605957+00:00 1ea9d71d-4766-4e99-ba1a-0a0032e9d104 0.2027838357711036"', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.611565+00', '2026-12-30 16:38:13.611623+00', 'snoozed', NULL, NULL, '34d793d02b858cf6'),
	(-5, 'durable.retries', '{"until": 1798652293.612425, "failures": 0, "outages": 0, "step": "poll", "max_attempts": 1, "errors": []}', NULL, 'json', NULL, 0, '2026-12-30 16:38:13.614004+00', '2026-12-30 16:38:13.614004+00', 'snoozed', NULL, NULL, NULL),
	(2, 'durable.recv.timer', '1798652293.626328', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.627377+00', '2026-12-30 16:38:13.627379+00', '01a2c7d1-0310-7b55-a6f8-c842461fddfd', NULL, NULL, NULL),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.749352+00', '2026-12-30 16:38:13.752005+00', 'about Order', NULL, '{"undone_with": "about Order"}', '74b24e46c4c99e20'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.759116+00', '2026-12-30 16:38:13.761647+00', 'about RushOrder', NULL, '{"undone_with": "about RushOrder"}', '168db6b5a0412b7d'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.769273+00', '2026-12-30 16:38:13.771975+00', 'about Place', NULL, '{"undone_with": "about Place"}', '4abb3a6f5b05b33d'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.779453+00', '2026-12-30 16:38:13.782065+00', 'about Restaurant', NULL, '{"undone_with": "about Restaurant"}', '22afb227ea2b4389'),
	(-1, 'durable.retries', '{"until": 1798652206.5781708, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrNTN1Gr6gKApRhtGlPtzBk1-PcWrn6eqQTyIwEtkk5BTtzyjLgbmrYbahs7rHgpErzyymu8YEiG6AvC8wXfUYEMM53zmpeXpoS1M-CLyf_6ueaLbuu3YfCEIPhBsP7oLKJ8wiUFeHeiyNqmgwuU0e0ago4Nwf32nIungfOgu1H5LKzXluRmlueDWODDdVS2rQsXqyF3V4XLvQRixRc7T1ewt9VJjkVIhvoXM24ozBQLyU2Tu2TvKGS8rfnkU_qS7rDuxeNEV85QM3bGDHT0MkYE0_wxi6lGSuMl_yfXUKR_kD92bmHaZYJ4QK5J0AWdX3CpPjxplDBouxnCuHzyR_aW6IUpLx9DGSyO4Zb_gPhjqyKoHQ2Ie5ndzsiLrJkkYdlBIi7tnT2QBkGNymgEIsuwIaZ-knPOrbFvRD0Ym-NGeUzBs0ZvEBoD29dFYNQTHjO2u-i7IlDWE1CCSa_1LGyuhXTLx6S37WjEqkjwrgC5DzB-G9LPGoEEbCCM15DQ2lIoXsyyJHgF2kocuXnHIJbMteQFYGpMdnuppzj1mQKhjCCzZTg-EwYZM_-XthnoEp6p7q1OvUP0NrJH4LelzV6X-5VLFZHmDMM6xPkXcGEYfurK5B4ojA-qT_K1iAyH4ANyotkhBhAWUlfqb9qR-Tw7KUNFQtIwo1IQBa7NUiOOt1u7YJomUqcy9xnmLLpaC0k0yAVag1olHiPFJkQQxdMBlEoPBtgS9X2GPRwFEnZUa7lQjBWK1XxIpRr9Y53meihY7qs2Gg4gyX_Ge6gIm6Hb7qbJ46oXYyuZuGGz2n-eFlqY1x3sy5vdFfKCw6ZbN1koUOlxMO2StbEOukSH4ysd0x4JIrenjbVVYNg1X0cwYKPGiYKsDFWbfSCVw2nYFuu6VHucJRgYTQa0KZ2t5k1a9ILXPgIWKoUQrihDAiEJ3G6n9zNkq6CwKbgBrR3eUBhnBnBXwib92CfjdrCyjfdBic0ifctIyKo7nJv22doIWu5xa4O_GaHZNWqtGN7Ih6GVQFzvXEG_nIHS-sU9F8eIX8Vg==\"}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.886091+00', '2026-12-30 16:38:13.886091+00', 'encrypted', NULL, NULL, NULL),
	(-1, 'durable.retries', '{"until": 1798651951.9361517, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrNTN1WF17z41Bl-rSHHDBSPjR_6x_DHbI-al65L-aMggxO2yqhYu4b_dmFKyXxT2kqhoehcpA9gueE4SXky0GfM0JMDiuFsJ2I7s66DJ1H2KQe5qlFZ0K_oRajgLYNkn7sBF0AybmSiHNMJae5Km9n7juaOXa-n_ibkpnZAxOnaxc_JuMPf1H3zaGHQcQcWJYl4CZmojPY5mBblh4LATEaVvRFrmtThEeWtTHtEiLPNi5UvYmOpxheEYo67ThAsp8xuVfY2iF10CmVdP-zNxwBzvWnHUDFEU9aSznSFMNzxXm2MyGFjx3NmQhl8NggSIeJsBgbMTb_LE6A459T55b3QIXYmY8AqHQTceV1NvOE6n7H2swL7u4p0xj8q1W34jiyUQrOO2ODGwei_wBw0O7BcQSlFZ6xY24rg1VsvIOlFYpQV25qmqjBSYpoY-CxddhUuXbTNAvZC02JVfTF6BjwLG_jMDqz_G3Kt-u6JP8OOl41TNigpvFrVUk147a2GXUPWJPOkUbtVkKd4oyFzpw1R29V9KUrfh2FiMt5u3iK2UAHXAknDufBSOuYp5OE1zVwVDpjeSVE7ZYSSYIpERjVJj8K_xAPGSQ61btqvwWOOGcAgtC-AUnbO6RrSXs-d7eqNL_11BAijrZaO7Vg44gmXn_LcVkn8-thpeakzxpePYRd32km8wWsv7UcZtBmBpbTDCSxTUNFsm-dS9Od5C6reHoyzT233aSVLfjuxmNv2fC7xE9sB6-eTz6ijcsnIE2y-XTqSVckeGn3ZMpYDPmB5bwSP3t5YZSDsEtG3kFk20fj7kR5Vta7dwlJIa-8rVh643JlYphuv-d3VEuAg2DAJn3yBHUHso7Py0Qp7RLE1RG4gPRtGyH24vicEIrhwsJoaAQPGCsl_GZw3PyZxtMLQQ91PYzd9V-x2VFIzNlEkL_CR0J76hxU1ESou8DHEMTSFNn3uorCc5hljYL-tgsuuM-owSvm1o5ubuvMzt6HnxCEgfSGH2iMNwePgQlVVoG9hMrIC7rPwfJHpO2HmClHLOaeA==\"}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.89824+00', '2026-12-30 16:38:13.898241+00', 'encrypted row', NULL, NULL, NULL),
	(1, 'subscribe', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:13.964774+00', '2026-12-30 16:38:13.969265+00', 'member', NULL, '{"undone_with": "member"}', 'b56bddc0a8c35a1a'),
	(1, 'erase', '{"$":"tuple","v":[{"erased":0,"kept":{"encrypted":"holder","encrypted row":"holder","d7554fcd-9a23-464d-9a39-4b839b0f0902":"unfinished","member":"needed"},"row_deleted":false,"row_exists":true},["d7554fcd-9a23-464d-9a39-4b839b0f0902","encrypted","encrypted row"]]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:14.259759+00', '2026-12-30 16:38:14.899529+00', '01a2c7d1-05dc-793e-93b0-b4ea8167cbdc', NULL, NULL, '0fe5b884f0943e34'),
	(2, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:14.901872+00', '2026-12-30 16:38:14.901872+00', '01a2c7d1-05dc-793e-93b0-b4ea8167cbdc', NULL, NULL, NULL),
	(4, 'durable.wait_first.timer', '1798648754.902915', NULL, 'json', NULL, 1, '2026-12-30 16:38:14.90394+00', '2026-12-30 16:38:14.903941+00', '01a2c7d1-05dc-793e-93b0-b4ea8167cbdc', NULL, NULL, NULL),
	(1, 'durable.enqueue', '"child a"', NULL, 'json', 'child a', 1, '2026-12-30 16:38:14.962073+00', '2026-12-30 16:38:14.962075+00', 'async parent', NULL, '{"keys": ["ffda9803da5197f0bbf3"]}', NULL),
	(2, 'durable.enqueue', '"child b"', NULL, 'json', 'child b', 1, '2026-12-30 16:38:14.967983+00', '2026-12-30 16:38:14.967984+00', 'async parent', NULL, '{"keys": ["c272608ffbe24ac31870"]}', NULL),
	(3, 'durable.enqueue', '"child c"', NULL, 'json', 'child c', 1, '2026-12-30 16:38:14.973543+00', '2026-12-30 16:38:14.973544+00', 'async parent', NULL, '{"keys": ["dd919bed088731fce358"]}', NULL),
	(4, 'durable.enqueue', '"child d"', NULL, 'json', 'child d', 1, '2026-12-30 16:38:14.979089+00', '2026-12-30 16:38:14.97909+00', 'async parent', NULL, '{"keys": ["4c35a3c1c3894f6add06"]}', NULL),
	(5, 'durable.enqueue', '"child e"', NULL, 'json', 'child e', 1, '2026-12-30 16:38:14.98465+00', '2026-12-30 16:38:14.984651+00', 'async parent', NULL, '{"keys": ["fefe186c73654b92c0cd"]}', NULL),
	(1, 'record', '"begin a"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.035466+00', '2026-12-30 16:38:15.035523+00', 'child a', NULL, NULL, 'fe0fc7aee238398f'),
	(1, 'record', '"begin b"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.040425+00', '2026-12-30 16:38:15.040473+00', 'child b', NULL, NULL, 'f722837f11498697'),
	(1, 'record', '"begin c"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.045041+00', '2026-12-30 16:38:15.045091+00', 'child c', NULL, NULL, '9dcdff4737dd4632'),
	(1, 'record', '"begin d"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.049619+00', '2026-12-30 16:38:15.04967+00', 'child d', NULL, NULL, '73eff2f4619fde40'),
	(1, 'durable.given_up', '{"call": "step ''search''", "seconds": 0.502}', '{"type":"asyncio.exceptions:CancelledError","bases":["builtins:BaseException"],"whole":{"class":"asyncio.exceptions:CancelledError","args":[{"value":"\"the workflow cancelled step ''search''\""}],"state":{}},"lost":[],"message":"the workflow cancelled step ''search''","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"asyncio.exceptions.CancelledError: the workflow cancelled step ''search''\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:15.28438+00', '2026-12-30 16:38:15.786445+00', 'timed out step', NULL, NULL, NULL),
	(2, 'record', '"fall back"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.789992+00', '2026-12-30 16:38:15.790062+00', 'timed out step', NULL, NULL, '9cd3368d0c7073e9'),
	(2, 'look_up', '"look up"', NULL, 'json', NULL, 1, '2026-12-30 16:38:15.800575+00', '2026-12-30 16:38:16.302405+00', 'cancelled step', NULL, NULL, '049f9e6a049f9e6a'),
	(1, 'durable.given_up', '{"call": "step ''search''", "seconds": 0.506}', '{"type":"asyncio.exceptions:CancelledError","bases":["builtins:BaseException"],"whole":{"class":"asyncio.exceptions:CancelledError","args":[{"value":"\"the workflow cancelled step ''search''\""}],"state":{}},"lost":[],"message":"the workflow cancelled step ''search''","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"asyncio.exceptions.CancelledError: the workflow cancelled step ''search''\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:15.801507+00', '2026-12-30 16:38:16.307054+00', 'cancelled step', NULL, NULL, NULL),
	(3, 'record', '"give up"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.309653+00', '2026-12-30 16:38:16.30971+00', 'cancelled step', NULL, NULL, '803ad4826e5c1d35'),
	(5, 'durable.recv', '"c"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.321995+00', '2026-12-30 16:38:16.321996+00', 'one done', NULL, NULL, NULL),
	(9, 'record', '"invoice c"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.325531+00', '2026-12-30 16:38:16.325591+00', 'one done', NULL, NULL, 'b3d4fa2c7b7eda12'),
	(3, 'durable.recv', '"b"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.337603+00', '2026-12-30 16:38:16.337603+00', 'several done', NULL, NULL, NULL),
	(5, 'durable.recv', '"c"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.340785+00', '2026-12-30 16:38:16.340785+00', 'several done', NULL, NULL, NULL),
	(9, 'durable.recv', '"e"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.34319+00', '2026-12-30 16:38:16.34319+00', 'several done', NULL, NULL, NULL),
	(11, 'record', '"receipt 1"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.345529+00', '2026-12-30 16:38:16.345592+00', 'several done', NULL, NULL, '289b93f49accac51'),
	(12, 'record', '"receipt 2"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.347714+00', '2026-12-30 16:38:16.347767+00', 'several done', NULL, NULL, '3a48138a0234d123'),
	(13, 'record', '"receipt 3"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.350422+00', '2026-12-30 16:38:16.350471+00', 'several done', NULL, NULL, '38e90b9cda072e5a'),
	(1, 'durable.recv', '"a"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.410457+00', '2026-12-30 16:38:16.410457+00', 'one done', NULL, NULL, NULL),
	(10, 'record', '"invoice a"', NULL, 'json', NULL, 1, '2026-12-30 16:38:16.412627+00', '2026-12-30 16:38:16.412682+00', 'one done', NULL, NULL, '3c75b523de0cd14c'),
	(1, 'read_schema', '"acme"', NULL, 'json', NULL, 1, '2026-12-30 16:38:18.298131+00', '2026-12-30 16:38:18.299619+00', 'tenant acme', NULL, NULL, '66dd8eec66dd8eec'),
	(1, 'read_schema', '"gone"', NULL, 'json', NULL, 1, '2026-12-30 16:38:18.339117+00', '2026-12-30 16:38:18.340149+00', 'tenant gone', NULL, NULL, 'be3b8e4dbe3b8e4d'),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''succeeded'']"}', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.682268+00', '2026-12-30 16:38:20.684943+00', 'celery succeeded', NULL, NULL, NULL),
	(1, 'attempt', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{}}', 'json', NULL, 1, '2026-12-30 16:38:20.701066+00', '2026-12-30 16:38:20.705842+00', 'celery failed', NULL, NULL, NULL),
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.744327+00', '2026-12-30 16:38:20.744327+00', 'celery retrying', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''retrying'')","due":1798652300.733217,"delay":0,"next":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":"2026-12-30T17:38:20.733217+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"celery retrying","parent_id":"celery retrying","argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","origin":"gen8652@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.733987+00', '2026-12-30 16:38:20.747198+00', 'celery retrying', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''link 1'']"}', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.754794+00', '2026-12-30 16:38:20.757531+00', 'a8f64a0f-7286-4263-9c5d-4a5aaffeefac', NULL, NULL, NULL),
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.779496+00', '2026-12-30 16:38:20.779496+00', 'c4c21b38-a369-4880-bd12-f1894cedccfe', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''member 1'')","due":1798652300.767293,"delay":0,"next":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"c4c21b38-a369-4880-bd12-f1894cedccfe","shadow":null,"eta":"2026-12-30T17:38:20.767293+00:00","expires":null,"group":"b0807a90-82ed-49e4-9314-579ece949347","group_index":0,"retries":1,"timelimit":[null,null],"root_id":"c4c21b38-a369-4880-bd12-f1894cedccfe","parent_id":"c4c21b38-a369-4880-bd12-f1894cedccfe","argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"c4c21b38-a369-4880-bd12-f1894cedccfe","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","origin":"gen8652@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","group_id":"b0807a90-82ed-49e4-9314-579ece949347"},"subtask_type":null,"immutable":false}}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.766981+00', '2026-12-30 16:38:20.78098+00', 'c4c21b38-a369-4880-bd12-f1894cedccfe', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''member 2'']"}', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.786904+00', '2026-12-30 16:38:20.788224+00', '2942d04f-dc6a-4df7-8acf-9d5bdfb4174c', NULL, NULL, NULL),
	(1, 'report', 'null', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.850798+00', '2026-12-30 16:38:20.872948+00', '2931e67a-cbea-4193-ad7b-4bffc2424496', NULL, NULL, 'b8ba1350a8c3bac3'),
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.885334+00', '2026-12-30 16:38:20.885334+00', '2e3f5630-93d6-4440-8136-5ddf8bc13934', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''link 2'')","due":1798652300.877421,"delay":0,"next":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"2e3f5630-93d6-4440-8136-5ddf8bc13934","shadow":null,"eta":"2026-12-30T17:38:20.877421+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"a8f64a0f-7286-4263-9c5d-4a5aaffeefac","parent_id":"a8f64a0f-7286-4263-9c5d-4a5aaffeefac","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"2e3f5630-93d6-4440-8136-5ddf8bc13934","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","origin":"gen8652@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9"},"subtask_type":null,"immutable":false}],"chord":null}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-30 16:38:20.877162+00', '2026-12-30 16:38:20.886771+00', '2e3f5630-93d6-4440-8136-5ddf8bc13934', NULL, NULL, NULL);
INSERT INTO public.durable_stream_entry VALUES
	('log', 0, 2, '"step"', 'json', false, '2026-12-30 16:38:11.836928+00', 'step'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-30 16:38:12.03027+00', 'parked'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-30 16:38:12.206841+00', 'nothing'),
	('log', 0, 2, '"time"', 'json', false, '2026-12-30 16:38:12.254142+00', 'time'),
	('log', 0, 2, '"message"', 'json', false, '2026-12-30 16:38:12.293317+00', 'message'),
	('log', 0, 2, '"timeout"', 'json', false, '2026-12-30 16:38:12.316171+00', 'timeout'),
	('log', 0, 2, '"children"', 'json', false, '2026-12-30 16:38:12.341377+00', 'children'),
	('log', 0, 2, '"event"', 'json', false, '2026-12-30 16:38:12.363329+00', 'event'),
	('log', 0, 2, '"retry"', 'json', false, '2026-12-30 16:38:12.385765+00', 'retry'),
	('log', 1, 11, NULL, 'json', true, '2026-12-30 16:38:12.541962+00', 'nothing'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-30 16:38:12.206841+00', 'forked'),
	('durable.selection:01a2c7d1-02fe-781d-8af0-84d0d689f719', 0, 0, '[11, 12, 13, 14, 15]', 'json', false, '2026-12-30 16:38:13.505689+00', 'selected'),
	('durable.selection:01a2c7d1-03b2-732f-ae73-03f349e86cf3', 0, 0, '[16, 17, 18, 19, 20]', 'json', false, '2026-12-30 16:38:13.684966+00', 'selected later');
INSERT INTO public.durable_turn VALUES
	('ordered 1', 'limit account', 'current', 43, NULL),
	('followed', 'deduplication shopfollowed', 'current', 49, NULL),
	('ordered 2', 'limit account', 'waiting', 45, NULL),
	('ordered 3', 'limit account', 'waiting', 47, NULL),
	('01a2c7d1-030e-728f-9bf9-b822e864883e', 'deduplication shopa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc', 'current', 77, NULL),
	('01a2c7d1-0310-7b55-a6f8-c842461fddfd', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'current', 79, NULL),
	('replacement', 'deduplication shopreplaced', 'current', 85, NULL),
	('01a2c7d1-0393-7b32-9f0d-8f772847c5f2', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'waiting', 81, NULL),
	('follower', 'deduplication shopfollowed', 'waiting', 83, NULL),
	('bf9dc678-0b21-4a8f-8db9-809b214e0dc6', 'run bf9dc678-0b21-4a8f-8db9-809b214e0dc6', 'current', 88, NULL),
	('43957311-5236-4753-b328-7a8112ebf9e2', 'run bf9dc678-0b21-4a8f-8db9-809b214e0dc6', 'waiting', -4611686018427387814, NULL);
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
	(15, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'f5cba1ebc90c3a026745', 'gAAAAABrNTN1W0Deuqy5DUZF0Joas-KC1m4Q3HGGuFF3pZvGKMUcXqbrOta1fR0JyQbb8WvL6oKYprtKEQ26R1F-qHhOUtieJl1a5HYCMN6Xwi2C-0JswkqyHDQTnaF4d3IZcONa3DTa', 'stored', 'encrypted', 'encrypted-1-97488fba'),
	(16, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'bb6cf5b31226da888a0d', 'gAAAAABrNTN1frjdZRwfu9VXMVKdz-sr56m99z-AGbfweCYD7ux_scxITG3cZzNOl0vb1XHWsHp_K7jGmstVS9XpIUcUYclC2royvCZgE-Og8wCYVtOFZgGtHShdLMl4hDzdWFOqG-i-nLVmWw4xptf5CJ4gqmwTDZ4CfHSS5YEfCt1dCqy46-QHuS_6nX7Mq4i7jewTAYnO', 'stored', 'encrypted row', 'encrypted row-1-97488fba'),
	(17, 1, 'subscribe', 'tests.releases.stored_erasure:unsubscribe', '00b62a0ab6347d651232', '{"args":[{"$":"model.lazy","v":["testapp.Customer",{"$":"uuid","v":"00000000-0000-0000-0000-000000000002"},"default"]}],"kwargs":{}}', 'json', 'member', 'member-1-f40fd562');
INSERT INTO public.durable_workflow_status VALUES
	('sched-often-2026-12-30T16:37:56Z', 'stored.report', 'SUCCESS', 'default', 7, DEFAULT, 1, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:37:56.53747+00', '2026-12-30 16:37:56.665939+00', NULL, NULL, '2026-12-30 16:37:56.639175+00', '2026-12-30 16:37:56.665939+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', '{"$":"tuple","v":[{"$":"decimal","v":"1.10"},{"$":"datetime","v":"2026-12-30T16:37:56+00:00"}]}', NULL, 'json', NULL, NULL, 'often', '{}', '{"occurrence": "2026-12-30T16:37:56Z"}', false, NULL, NULL, NULL, NULL, 'a599f1a2-cdb5-429a-ac7d-85d6b1d9fbac', NULL, NULL, NULL, NULL, NULL),
	('celery held', 'stored.remind', 'ENQUEUED', 'celery-payments', 0, DEFAULT, 2, 2, 2, '793', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:37:59.702795+00', '2026-12-30 16:37:59.702795+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["held"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.remind","id":"celery held","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery held","parent_id":null,"argsrepr":"[''held'']","kwargsrepr":"{}","origin":"gen8510@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery held","reply_to":"b5fb4912-e4ff-3ae4-b269-cd6b377fd112","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-payments"},"priority":0},"queue":"celery-payments","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery cut off', 'stored.transfer', 'PENDING', 'celery-payments', 0, DEFAULT, 3, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, 'd435ba0b-19b2-07e2-8239-2ac2dd9cb932', 2, '2026-12-30 16:37:59.715849+00', '2026-12-30 16:38:00.34752+00', NULL, NULL, '2026-12-30 16:38:00.347521+00', NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["cut off"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.transfer","id":"celery cut off","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery cut off","parent_id":null,"argsrepr":"[''cut off'']","kwargsrepr":"{}","origin":"gen8510@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery cut off","reply_to":"b5fb4912-e4ff-3ae4-b269-cd6b377fd112","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-payments"},"priority":0},"queue":"celery-payments","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "begun": "celery cut off/0/1", "min_format": 6, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, 'afccd1fb-46b7-4b43-be88-995c9a2e7307', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery not begun', 'stored.transfer', 'DELAYED', 'celery-payments', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:00.422647+00', '2026-12-30 16:38:00.422647+00', '2026-12-30 16:39:00.403742+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["not begun"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.transfer","id":"celery not begun","shadow":null,"eta":"2026-12-30T16:39:00.403742+00:00","expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery cut off","parent_id":"celery cut off","argsrepr":"[''not begun'']","kwargsrepr":"{}","origin":"gen8510@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery not begun","reply_to":"52961691-683e-3fff-be78-9dcb740b68b3","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-payments"},"priority":0},"queue":"celery-payments","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{"sent_by": "celery cut off-1-c7ce66d0"}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('values', 'stored.keeps', 'SUCCESS', 'default', 5, DEFAULT, 19, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.152879+00', '2026-12-30 16:38:12.198912+00', NULL, NULL, '2026-12-30 16:38:12.184455+00', '2026-12-30 16:38:12.198912+00', NULL, NULL, NULL, NULL, '{"args":[{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model","v":["durable.Queue","default","default"]}}],"kwargs":{}}', '{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model.lazy","v":["durable.Queue","default","default"]}}', NULL, 'json', NULL, NULL, NULL, '{"tenant": "blue"}', '{}', false, NULL, NULL, NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('nothing-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 21, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.231825+00', '2026-12-30 16:38:12.486659+00', NULL, NULL, '2026-12-30 16:38:12.472726+00', '2026-12-30 16:38:12.486659+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'nothing', NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('time-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 22, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.27418+00', '2026-12-30 16:38:12.490412+00', NULL, NULL, '2026-12-30 16:38:12.473246+00', '2026-12-30 16:38:12.490412+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'time', NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('retry', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 16, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 16, '2026-12-30 16:38:12.147888+00', '2026-12-30 16:38:12.639184+00', NULL, NULL, '2026-12-30 16:38:12.526679+00', NULL, NULL, NULL, '2026-12-30 17:36:37.017778+00', NULL, '{"args":["retry"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('celery redelivered', 'stored.survive', 'ENQUEUED', 'celery-redelivery', 0, DEFAULT, 6, 6, 6, '827', NULL, NULL, NULL, DEFAULT, NULL, NULL, 2, 1, 0, NULL, NULL, '2026-12-30 16:38:03.216591+00', '2026-12-30 16:38:09.258869+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen8526@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"5c14ce16-46bc-306e-89c5-49b0ca846bae","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"billiard.exceptions:WorkerLostError","bases":["builtins:Exception"],"whole":{"class":"billiard.exceptions:WorkerLostError","args":[{"value":"\"The task''s process exited unexpectedly with exit code -9.\""}],"state":{}},"lost":[],"message":"The task''s process exited unexpectedly with exit code -9.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}", "ended_at": "2026-12-30T16:38:06.093057+00:00", "executor": "19c23f35-a813-4c46-8b86-72c02c1793a1", "started_at": "2026-12-30T16:38:03.786388+00:00"}, {"error": "{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}", "ended_at": "2026-12-30T16:38:07.256378+00:00", "executor": "19c23f35-a813-4c46-8b86-72c02c1793a1", "started_at": "2026-12-30T16:38:07.106793+00:00"}]', '19c23f35-a813-4c46-8b86-72c02c1793a1', NULL, NULL, NULL, NULL, '2026-12-30 16:38:09.252175+00'),
	('step', 'stored.everything', 'PENDING', 'default', 0, DEFAULT, 7, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, '03e4de0c-9ff6-0fe7-3ba1-c803a0e75aa4', 5, '2026-12-30 16:38:09.404002+00', '2026-12-30 16:38:11.814437+00', NULL, NULL, '2026-12-30 16:38:11.814437+00', NULL, NULL, NULL, NULL, NULL, '{"args":["step"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, '0b77c7db-3cd8-4c24-b292-c63f4cdd39d8', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('step-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 8, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:11.894907+00', '2026-12-30 16:38:11.912662+00', NULL, NULL, '2026-12-30 16:38:11.904276+00', '2026-12-30 16:38:11.912662+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', false, NULL, 'step', NULL, NULL, '0b77c7db-3cd8-4c24-b292-c63f4cdd39d8', NULL, NULL, NULL, NULL, NULL),
	('parked', 'stored.everything', 'MAX_RECOVERY_ATTEMPTS_EXCEEDED', 'default', 0, DEFAULT, 9, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 3, NULL, NULL, '2026-12-30 16:38:11.954845+00', '2026-12-30 16:38:12.107197+00', NULL, NULL, '2026-12-30 16:38:12.099582+00', '2026-12-30 16:38:12.107197+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowParked","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowParked","args":[{"value":"\"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\""}],"state":{"workflow_id":{"value":"\"parked\""}}},"lost":[],"message":"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowParked: run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '24e0f8b3-3df2-482f-b1ef-631a60b1a8f2', NULL, NULL, NULL, '[{"at": "2026-12-30T16:38:12.040483+00:00", "event": "recover", "worker": "released:8458", "started_at": "2026-12-30T16:38:12.014317+00:00", "heartbeat_at": "2026-12-30T16:38:11.961795+00:00"}, {"at": "2026-12-30T16:38:12.084897+00:00", "event": "recover", "worker": "released:8458", "started_at": "2026-12-30T16:38:12.073036+00:00", "heartbeat_at": "2026-12-30T16:38:11.961795+00:00"}]', NULL),
	('limited 1', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 20, NULL, NULL, NULL, NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.1539+00', '2026-12-30 16:38:12.483178+00', NULL, NULL, '2026-12-30 16:38:12.473459+00', '2026-12-30 16:38:12.483178+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('time', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 11, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 11, '2026-12-30 16:38:12.141527+00', '2026-12-30 16:38:12.556589+00', NULL, NULL, '2026-12-30 16:38:12.527268+00', NULL, NULL, NULL, '2026-12-30 17:38:12.55259+00', NULL, '{"args":["time"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('message', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 12, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 12, '2026-12-30 16:38:12.143248+00', '2026-12-30 16:38:12.56615+00', NULL, NULL, '2026-12-30 16:38:12.527319+00', NULL, NULL, NULL, NULL, 'message go', '{"args":["message"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('timeout', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 13, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 13, '2026-12-30 16:38:12.144497+00', '2026-12-30 16:38:12.581692+00', NULL, NULL, '2026-12-30 16:38:12.527366+00', NULL, NULL, NULL, '2026-12-30 17:38:12.577509+00', 'message never', '{"args":["timeout"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('event', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 15, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 15, '2026-12-30 16:38:12.146966+00', '2026-12-30 16:38:12.626019+00', NULL, NULL, '2026-12-30 16:38:12.527457+00', NULL, NULL, NULL, NULL, 'any', '{"args":["event"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"event child word","run child"}', NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('children', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 14, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 14, '2026-12-30 16:38:12.145692+00', '2026-12-30 16:38:12.702091+00', NULL, NULL, '2026-12-30 16:38:12.691364+00', NULL, NULL, NULL, NULL, 'run child', '{"args":["children"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('nothing', 'stored.everything', 'SUCCESS', 'default', 0, DEFAULT, 10, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.139693+00', '2026-12-30 16:38:12.545333+00', NULL, NULL, '2026-12-30 16:38:12.527202+00', '2026-12-30 16:38:12.545334+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', '["plain","atomic","retried",404,true,"child",null,"last"]', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, '[{"at": "2026-12-30T16:38:12.961491+00:00", "run": "forked", "step": 9, "event": "fork"}]', NULL),
	('fails', 'stored.fails', 'ERROR', 'default', 0, DEFAULT, 18, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-30 16:38:12.149824+00', '2026-12-30 16:38:12.438848+00', NULL, NULL, '2026-12-30 16:38:12.184403+00', '2026-12-30 16:38:12.438848+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 149, in fails\n    declines(\"final\")\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('message-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 23, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.306811+00', '2026-12-30 16:38:12.493626+00', NULL, NULL, '2026-12-30 16:38:12.473309+00', '2026-12-30 16:38:12.493626+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'message', NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('timeout-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 24, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.331799+00', '2026-12-30 16:38:12.496821+00', NULL, NULL, '2026-12-30 16:38:12.473363+00', '2026-12-30 16:38:12.496821+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'timeout', NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('children-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 25, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.354275+00', '2026-12-30 16:38:12.500123+00', NULL, NULL, '2026-12-30 16:38:12.473412+00', '2026-12-30 16:38:12.500123+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('event-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 26, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.37608+00', '2026-12-30 16:38:12.503315+00', NULL, NULL, '2026-12-30 16:38:12.473705+00', '2026-12-30 16:38:12.503315+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'event', NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('retry-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 27, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.39868+00', '2026-12-30 16:38:12.506459+00', NULL, NULL, '2026-12-30 16:38:12.473759+00', '2026-12-30 16:38:12.506459+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'retry', NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('01a2c7d1-005a-7218-a529-7208dbb6a297', 'tests.releases.stored_schedules.confirm', 'SUCCESS', 'default', 0, DEFAULT, 30, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 1, NULL, NULL, '2026-12-30 16:38:12.826598+00', '2026-12-30 16:38:12.906844+00', NULL, NULL, '2026-12-30 16:38:12.867429+00', '2026-12-30 16:38:12.906844+00', NULL, NULL, NULL, NULL, '{"args":["ended"],"kwargs":{}}', '["ended","yes"]', NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "1e4e6fcb4815ddb8e66f16e55f510a8233826cf19408bfb60b3bfb41d91c8610"}', false, NULL, NULL, NULL, NULL, 'f4685345-d3ea-492f-b449-6fc4f179c7c1', NULL, NULL, NULL, NULL, NULL),
	('01a2c7d1-0066-7b24-bb27-b5ac10db866a', 'tests.releases.stored_schedules.confirm', 'WAITING', 'default', 0, DEFAULT, 31, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["waiting"], {}]', NULL, 0, 2, 0, NULL, 31, '2026-12-30 16:38:12.839026+00', '2026-12-30 16:38:12.913494+00', NULL, NULL, '2026-12-30 16:38:12.867962+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "d7984b5ae65fde173d422c26ec18667ee4d2827b3cceb376da1e24bd37965d5e"}', false, NULL, NULL, NULL, NULL, 'f4685345-d3ea-492f-b449-6fc4f179c7c1', NULL, NULL, NULL, NULL, NULL),
	('child', 'stored.hears', 'WAITING', 'default', 0, DEFAULT, 28, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 29, '2026-12-30 16:38:12.594084+00', '2026-12-30 16:38:12.66668+00', NULL, NULL, '2026-12-30 16:38:12.661311+00', NULL, NULL, NULL, NULL, 'message go', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', 10, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('children-11', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 29, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:12.598441+00', '2026-12-30 16:38:12.670815+00', NULL, NULL, '2026-12-30 16:38:12.660821+00', '2026-12-30 16:38:12.670815+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', 11, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '6ec73003-2fe6-4c3d-838a-e2868480e28d', NULL, NULL, NULL, NULL, NULL),
	('branches', 'stored.branches', 'WAITING', 'default', 0, DEFAULT, 17, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 17, '2026-12-30 16:38:12.148853+00', '2026-12-30 16:38:12.790013+00', NULL, NULL, '2026-12-30 16:38:12.766276+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b27e3c2a-144b-4fe9-967b-32dd946bbe9f', NULL, NULL, NULL, NULL, NULL),
	('01a2c7d1-00cc-7419-8d93-3e10c275fb20', 'tests.releases.stored_schedules.confirm', 'ENQUEUED', 'default', 3, DEFAULT, 32, 32, 32, '1052', NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["ready"], {}]', NULL, 0, 2, 0, NULL, NULL, '2026-12-30 16:38:12.940562+00', '2026-12-30 16:38:12.940562+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["ready"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "5730340ca9453d957857e3961f3dfe24234169c618a2edcec4292ca48deaf0f9"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('forked', 'stored.everything', 'ENQUEUED', 'default', 0, DEFAULT, 33, 33, 33, '1054', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:12.952679+00', '2026-12-30 16:38:12.952679+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, NULL, 'json', NULL, 'nothing', NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('cancelled', 'stored.keeps', 'CANCELLED', 'default', 0, DEFAULT, 34, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:12.963782+00', '2026-12-30 16:38:12.973052+00', NULL, NULL, NULL, '2026-12-30 16:38:12.973052+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''cancelled'' was cancelled: not needed\""}],"state":{"workflow_id":{"value":"\"cancelled\""},"reason":{"value":"\"not needed\""}}},"lost":[],"message":"run ''cancelled'' was cancelled: not needed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''cancelled'' was cancelled: not needed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2c7d1-00f6-701a-9b94-e920ce9b1efb', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["stored.keeps", "key"]', NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:12.982385+00', '2026-12-30 16:38:12.982385+00', '2126-12-06 16:38:12.982385+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"bounces": true}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('delayed', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'held', NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:12.98702+00', '2026-12-30 16:38:12.98702+00', '2126-12-06 16:38:12.98702+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('closed', 'stored.keeps', 'ENQUEUED', 'closed', 0, DEFAULT, 35, 35, 35, '1060', NULL, 'p', NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:12.989104+00', '2026-12-30 16:38:12.989104+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 2', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 36, 36, 36, '1061', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:12.990777+00', '2026-12-30 16:38:12.990777+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 3', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 37, 37, 37, '1062', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:12.992129+00', '2026-12-30 16:38:12.992129+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('child e', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 108, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 69, '2026-12-30 16:38:14.98292+00', '2026-12-30 16:38:15.056452+00', NULL, NULL, '2026-12-30 16:38:15.03342+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["e"],"kwargs":{}}', NULL, NULL, 'json', 5, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '4ddb749b-eda4-4a01-87ae-5427b6d003ef', NULL, NULL, NULL, NULL, NULL),
	('async parent', 'stored.collect', 'WAITING', 'family', 0, DEFAULT, 103, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 64, '2026-12-30 16:38:14.935628+00', '2026-12-30 16:38:15.163675+00', NULL, NULL, '2026-12-30 16:38:15.12513+00', NULL, NULL, NULL, NULL, 'any', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"run child a","run child c","run child e"}', NULL, '8832ec23-929f-45d4-a967-ff895388ebd0', NULL, NULL, NULL, NULL, NULL),
	('paused new', 'stored.newsletter', 'ENQUEUED', 'newsletters', 0, DEFAULT, 110, 110, 110, '1344', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:15.230609+00', '2026-12-30 16:38:15.230609+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["June"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('paused woken', 'stored.newsletter', 'WAITING', 'newsletters', 0, DEFAULT, 109, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 70, '2026-12-30 16:38:15.187544+00', '2026-12-30 16:38:15.233924+00', NULL, NULL, '2026-12-30 16:38:15.206269+00', NULL, NULL, NULL, '2026-12-30 16:38:15.233924+00', 'message ', '{"args":["May"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'fe5848a5-e066-4dca-90e9-e6f539daa415', NULL, NULL, NULL, NULL, NULL),
	('timed out step', 'stored.time_out', 'WAITING', 'races', 0, DEFAULT, 111, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 71, '2026-12-30 16:38:15.244797+00', '2026-12-30 16:38:15.79514+00', NULL, NULL, '2026-12-30 16:38:15.278807+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'a19cdb69-2571-4f4d-a920-8ab5c7ee77ec', NULL, NULL, NULL, NULL, NULL),
	('ordered 2', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 45, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.012546+00', '2026-12-30 16:38:13.012546+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 3', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 47, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.014187+00', '2026-12-30 16:38:13.014187+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('customer a 2', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 54, 54, 54, '1082', NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.036599+00', '2026-12-30 16:38:13.036599+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["a 2"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('held run', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 56, 56, 56, '1084', NULL, NULL, 'held', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.039364+00', '2026-12-30 16:38:13.039364+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undone', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 38, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-30 16:38:13.001978+00', '2026-12-30 16:38:13.099743+00', NULL, NULL, '2026-12-30 16:38:13.074362+00', '2026-12-30 16:38:13.099743+00', NULL, NULL, NULL, NULL, '{"args":["undone"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undone\""}],"state":{}},"lost":[],"message":"undone","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undone\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undone", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["1aa366d2-a342-4762-8c74-436a5be23c24", "7ddf7e5f-7581-4f96-b228-25819ce497a3"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('bought', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 41, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 35, '2026-12-30 16:38:13.00655+00', '2026-12-30 16:38:13.147675+00', NULL, NULL, '2026-12-30 16:38:13.077423+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["bought"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "bought", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('cancelled later', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 42, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 36, '2026-12-30 16:38:13.007883+00', '2026-12-30 16:38:13.158736+00', NULL, NULL, '2026-12-30 16:38:13.077603+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["cancelled later"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "cancelled later", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('ordered 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 43, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 40, '2026-12-30 16:38:13.009487+00', '2026-12-30 16:38:13.163637+00', NULL, NULL, '2026-12-30 16:38:13.078242+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, '2026-12-30 16:38:13.054526+00'),
	('followed', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 49, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 39, '2026-12-30 16:38:13.016056+00', '2026-12-30 16:38:13.168418+00', NULL, NULL, '2026-12-30 16:38:13.077868+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["first"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, '2026-12-30 16:38:13.054526+00'),
	('customer a 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 53, NULL, NULL, NULL, NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 37, '2026-12-30 16:38:13.035066+00', '2026-12-30 16:38:13.178751+00', NULL, NULL, '2026-12-30 16:38:13.077749+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('customer b 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 55, NULL, NULL, NULL, NULL, NULL, 'customer:b', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 38, '2026-12-30 16:38:13.03801+00', '2026-12-30 16:38:13.183718+00', NULL, NULL, '2026-12-30 16:38:13.077813+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["b 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('within rate', 'stored.announce', 'SUCCESS', 'shop', 0, DEFAULT, 57, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:13.040822+00', '2026-12-30 16:38:13.221755+00', NULL, NULL, '2026-12-30 16:38:13.205519+00', '2026-12-30 16:38:13.221755+00', NULL, NULL, NULL, NULL, '{"args":["within rate","mail"],"kwargs":{}}', '"post within rate"', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('1aa366d2-a342-4762-8c74-436a5be23c24', 'django_durable.undo', 'SUCCESS', 'shop', 0, DEFAULT, 58, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:13.098706+00', '2026-12-30 16:38:13.233236+00', NULL, NULL, '2026-12-30 16:38:13.206062+00', '2026-12-30 16:38:13.233236+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 1aa366d2-a342-4762-8c74-436a5be23c24", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('7ddf7e5f-7581-4f96-b228-25819ce497a3', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 60, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:13.098706+00', '2026-12-30 16:38:13.275027+00', NULL, NULL, '2026-12-30 16:38:13.266029+00', '2026-12-30 16:38:13.275027+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undone"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 1aa366d2-a342-4762-8c74-436a5be23c24", "after": "1aa366d2-a342-4762-8c74-436a5be23c24", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, '2026-12-30 16:38:13.254544+00'),
	('replaced', 'stored.hold_turn', 'CANCELLED', 'shop', 0, DEFAULT, 51, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.01802+00', '2026-12-30 16:38:13.664333+00', NULL, NULL, '2026-12-30 16:38:13.078587+00', '2026-12-30 16:38:13.664333+00', NULL, NULL, NULL, NULL, '{"args":["old"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run '''' was cancelled: replaced by run replacement\""}],"state":{"workflow_id":{"value":"\"\""},"reason":{"value":"\"replaced by run replacement\""}}},"lost":[],"message":"run '''' was cancelled: replaced by run replacement","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run '''' was cancelled: replaced by run replacement\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, '{"message "}', NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, '2026-12-30 16:38:13.054526+00'),
	('cancelled step', 'stored.cancel_step', 'WAITING', 'races', 0, DEFAULT, 112, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 72, '2026-12-30 16:38:15.246351+00', '2026-12-30 16:38:16.314394+00', NULL, NULL, '2026-12-30 16:38:15.279257+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'a19cdb69-2571-4f4d-a920-8ab5c7ee77ec', NULL, NULL, NULL, NULL, NULL),
	('several done', 'stored.tally', 'WAITING', 'races', 0, DEFAULT, 114, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 74, '2026-12-30 16:38:15.249124+00', '2026-12-30 16:38:16.354077+00', NULL, NULL, '2026-12-30 16:38:15.279375+00', NULL, NULL, NULL, NULL, 'any', '{"args":[["a","b","c","d","e"]],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"message a","message d"}', NULL, 'a19cdb69-2571-4f4d-a920-8ab5c7ee77ec', NULL, NULL, NULL, NULL, NULL),
	('one done', 'stored.invoice', 'WAITING', 'races', 0, DEFAULT, 113, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 73, '2026-12-30 16:38:15.247783+00', '2026-12-30 16:38:16.416638+00', NULL, NULL, '2026-12-30 16:38:16.395337+00', NULL, NULL, NULL, NULL, 'any', '{"args":[["a","b","c","d"]],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"message b","message d"}', NULL, '133fb249-0e38-49ad-adec-43a118c927f1', NULL, NULL, NULL, NULL, NULL),
	('undo failed', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 39, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-30 16:38:13.003648+00', '2026-12-30 16:38:13.120408+00', NULL, NULL, '2026-12-30 16:38:13.077041+00', '2026-12-30 16:38:13.120408+00', NULL, NULL, NULL, NULL, '{"args":["undo failed"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undo failed\""}],"state":{}},"lost":[],"message":"undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undo failed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo failed", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["3c8a3e1e-a0a5-43da-9000-13fbe81ac11e", "65dda2e3-ec92-42de-92c6-b66cc36e0a98"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('3c8a3e1e-a0a5-43da-9000-13fbe81ac11e', 'django_durable.undo', 'ERROR', 'shop', 0, DEFAULT, 62, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-30 16:38:13.119442+00', '2026-12-30 16:38:13.243379+00', NULL, NULL, '2026-12-30 16:38:13.206405+00', '2026-12-30 16:38:13.243379+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{"origin":{"steps":[1],"then":1}}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "run 3c8a3e1e-a0a5-43da-9000-13fbe81ac11e", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('65dda2e3-ec92-42de-92c6-b66cc36e0a98', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 64, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:13.119442+00', '2026-12-30 16:38:13.283225+00', NULL, NULL, '2026-12-30 16:38:13.266731+00', '2026-12-30 16:38:13.283226+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undo failed"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 3c8a3e1e-a0a5-43da-9000-13fbe81ac11e", "after": "3c8a3e1e-a0a5-43da-9000-13fbe81ac11e", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, '2026-12-30 16:38:13.254544+00'),
	('over rate', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 70, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 47, '2026-12-30 16:38:13.307613+00', '2026-12-30 16:38:13.346775+00', NULL, NULL, '2026-12-30 16:38:13.33051+00', NULL, NULL, NULL, '2126-12-06 16:38:13.217772+00', NULL, '{"args":["over rate","mail"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'aa23a60a-d775-4abb-aa75-ecb134741964', NULL, NULL, NULL, NULL, NULL),
	('held step', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 71, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 48, '2026-12-30 16:38:13.367804+00', '2026-12-30 16:38:13.400593+00', NULL, NULL, '2026-12-30 16:38:13.389351+00', NULL, NULL, NULL, '2126-12-06 16:38:13.034226+00', NULL, '{"args":["held step","held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'eadb3f76-fdee-4e82-a2fb-fa2601c8d66a', NULL, NULL, NULL, NULL, NULL),
	('01a2c7d1-0310-7b55-a6f8-c842461fddfd', 'tests.releases.stored_features.export', 'WAITING', 'shop', 0, DEFAULT, 79, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 0, NULL, 55, '2026-12-30 16:38:13.521665+00', '2026-12-30 16:38:13.63246+00', NULL, NULL, '2026-12-30 16:38:13.548142+00', NULL, NULL, NULL, '2026-12-30 17:38:13.626328+00', 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, 'bbb9a85e-0b87-4496-a503-b0ae585fd72b', NULL, NULL, NULL, NULL, '2026-12-30 16:38:13.535025+00'),
	('01a2c7d1-0393-7b32-9f0d-8f772847c5f2', 'tests.releases.stored_features.export', 'DELAYED', 'shop', 0, DEFAULT, 81, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', NULL, 0, 2, 0, NULL, NULL, '2026-12-30 16:38:13.65207+00', '2026-12-30 16:38:13.65207+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('follower', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 83, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'followed', NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.65472+00', '2026-12-30 16:38:13.65472+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["second"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('batch failed', 'stored.count_rows', 'ERROR', 'shop', 0, DEFAULT, 72, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-30 16:38:13.427015+00', '2026-12-30 16:38:13.480036+00', NULL, NULL, '2026-12-30 16:38:13.448775+00', '2026-12-30 16:38:13.480036+00', NULL, NULL, NULL, NULL, '{"args":["failed"],"kwargs":{}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 100, in count_rows\n    return in_batches(Ledger.objects.filter(step=group), increment, size=2, pause=HOUR)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\nValueError: bad row\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'af79ab46-86f0-4746-a061-32652e7d8ff7', NULL, NULL, NULL, NULL, NULL),
	('batch paused', 'stored.count_rows', 'WAITING', 'shop', 0, DEFAULT, 73, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 50, '2026-12-30 16:38:13.500407+00', '2026-12-30 16:38:13.570566+00', NULL, NULL, '2026-12-30 16:38:13.547048+00', NULL, NULL, NULL, '2026-12-30 17:38:13.568122+00', NULL, '{"args":["paused"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'bbb9a85e-0b87-4496-a503-b0ae585fd72b', NULL, NULL, NULL, NULL, NULL),
	('selected', 'stored.count_selection', 'WAITING', 'shop', 0, DEFAULT, 74, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 51, '2026-12-30 16:38:13.506792+00', '2026-12-30 16:38:13.58834+00', NULL, NULL, '2026-12-30 16:38:13.547532+00', NULL, NULL, NULL, '2026-12-30 17:38:13.586002+00', NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2c7d1-02fe-781d-8af0-84d0d689f719","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'bbb9a85e-0b87-4496-a503-b0ae585fd72b', NULL, NULL, NULL, NULL, NULL),
	('async', 'stored.compare', 'WAITING', 'shop', 0, DEFAULT, 75, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 52, '2026-12-30 16:38:13.51174+00', '2026-12-30 16:38:13.603134+00', NULL, NULL, '2026-12-30 16:38:13.547835+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'bbb9a85e-0b87-4496-a503-b0ae585fd72b', NULL, NULL, NULL, NULL, NULL),
	('snoozed', 'stored.watch', 'WAITING', 'shop', 0, DEFAULT, 76, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 53, '2026-12-30 16:38:13.516079+00', '2026-12-30 16:38:13.61631+00', NULL, NULL, '2026-12-30 16:38:13.547895+00', NULL, NULL, NULL, '2026-12-30 17:38:13.612425+00', NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'bbb9a85e-0b87-4496-a503-b0ae585fd72b', NULL, NULL, NULL, NULL, NULL),
	('bf9dc678-0b21-4a8f-8db9-809b214e0dc6', 'django_durable.undo', 'ENQUEUED', 'shop', 0, DEFAULT, 88, 88, 88, '1212', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.67407+00', '2026-12-30 16:38:13.67407+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run bf9dc678-0b21-4a8f-8db9-809b214e0dc6", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('43957311-5236-4753-b328-7a8112ebf9e2', 'stored.close', 'DELAYED', 'shop', 0, DEFAULT, 90, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.67407+00', '2026-12-30 16:38:13.67407+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run bf9dc678-0b21-4a8f-8db9-809b214e0dc6", "after": "bf9dc678-0b21-4a8f-8db9-809b214e0dc6", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undo pending', 'stored.buy', 'CANCELLED', 'shop', 0, DEFAULT, 40, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.005149+00', '2026-12-30 16:38:13.674285+00', NULL, NULL, '2026-12-30 16:38:13.077271+00', '2026-12-30 16:38:13.674285+00', NULL, NULL, NULL, NULL, '{"args":["undo pending"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''undo pending'' was cancelled\""}],"state":{"workflow_id":{"value":"\"undo pending\""},"reason":{"value":"\"\""}}},"lost":[],"message":"run ''undo pending'' was cancelled","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''undo pending'' was cancelled\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo pending", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["bf9dc678-0b21-4a8f-8db9-809b214e0dc6", "43957311-5236-4753-b328-7a8112ebf9e2"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, '{"message "}', NULL, 'bd4d929a-ba16-498e-ba07-0b918d091f08', NULL, NULL, NULL, NULL, NULL),
	('selected later', 'stored.count_selection', 'ENQUEUED', 'shop', 0, DEFAULT, 92, 92, 92, '1213', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.685975+00', '2026-12-30 16:38:13.685975+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2c7d1-03b2-732f-ae73-03f349e86cf3","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('replacement', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 85, 85, 85, '1226', NULL, NULL, NULL, DEFAULT, 'replaced', NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.656735+00', '2026-12-30 16:38:13.736019+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["new"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-30 16:38:13.732779+00'),
	('about Order', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 93, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 56, '2026-12-30 16:38:13.708145+00', '2026-12-30 16:38:13.754235+00', NULL, NULL, '2026-12-30 16:38:13.743612+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Order",1,"default"]},"Order"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Order", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'f97a161e-0d3f-4348-ba6b-4797aacb1131', NULL, NULL, NULL, NULL, NULL),
	('about RushOrder', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 94, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 57, '2026-12-30 16:38:13.712105+00', '2026-12-30 16:38:13.763793+00', NULL, NULL, '2026-12-30 16:38:13.744301+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.RushOrder",2,"default"]},"RushOrder"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about RushOrder", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'f97a161e-0d3f-4348-ba6b-4797aacb1131', NULL, NULL, NULL, NULL, NULL),
	('about Place', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 95, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 58, '2026-12-30 16:38:13.716007+00', '2026-12-30 16:38:13.774242+00', NULL, NULL, '2026-12-30 16:38:13.74456+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Place",1,"default"]},"Place"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Place", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.place:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'f97a161e-0d3f-4348-ba6b-4797aacb1131', NULL, NULL, NULL, NULL, NULL),
	('about Restaurant', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 96, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 59, '2026-12-30 16:38:13.720367+00', '2026-12-30 16:38:13.784222+00', NULL, NULL, '2026-12-30 16:38:13.744707+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Restaurant",2,"default"]},"Restaurant"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Restaurant", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.restaurant:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'f97a161e-0d3f-4348-ba6b-4797aacb1131', NULL, NULL, NULL, NULL, NULL),
	('member', 'stored.join', 'CANCELLED', 'members', 0, DEFAULT, 99, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:13.939669+00', '2026-12-30 16:38:14.056345+00', NULL, NULL, '2026-12-30 16:38:13.95965+00', '2026-12-30 16:38:14.056346+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"model","v":["testapp.Customer",{"$":"uuid","v":"00000000-0000-0000-0000-000000000002"},"default"]}],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''member'' was cancelled: a person that it is about was erased\""}],"state":{"workflow_id":{"value":"\"member\""},"reason":{"value":"\"a person that it is about was erased\""}}},"lost":[],"message":"run ''member'' was cancelled: a person that it is about was erased","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''member'' was cancelled: a person that it is about was erased\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "member", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["d7554fcd-9a23-464d-9a39-4b839b0f0902"], "min_format": 4, "durable.about": ["testapp.customer:00000000-0000-0000-0000-000000000002"]}', false, NULL, NULL, '{"message "}', NULL, '0d2acfa6-2b59-40f9-af07-d86fe3622be7', NULL, NULL, NULL, NULL, NULL),
	('encrypted', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 97, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 60, '2026-12-30 16:38:13.854092+00', '2026-12-30 16:38:13.888516+00', NULL, NULL, '2026-12-30 16:38:13.87667+00', NULL, NULL, NULL, '2026-12-30 17:36:46.57817+00', NULL, 'gAAAAABrNTN1t0v56W9g37L1wx7kZldrQilSE8ipf-sv9_dIPrpkRZ4jXrwiupkKl1PiDNpedFZFbh9TRibv5u8TC-3olxdMsOpjxSoWCnFYVh5OUN_TyDsaz8E7sPxOoHrKI-PtVbI5', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted", "name": "django_durable.undo", "input": "gAAAAABrNTN1Ja2zhE6AIwTJe_o85Ypide5dGBYWlxXGL0FFOjcWhVBL5wZhR1ag5JVGoz8KWBvt3nAXQ4HURCzh1QdcmH6GlDtEKbjmjwSp4V2flehRNbM=", "serialization": "stored"}, "min_format": 4}', true, NULL, NULL, NULL, NULL, '3ceed202-0a47-4550-abc4-6daef26ad7af', NULL, NULL, NULL, NULL, NULL),
	('encrypted row', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 98, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 61, '2026-12-30 16:38:13.85732+00', '2026-12-30 16:38:13.90015+00', NULL, NULL, '2026-12-30 16:38:13.877359+00', NULL, NULL, NULL, '2026-12-30 17:32:31.936151+00', NULL, 'gAAAAABrNTN1A8m5eCKJJ5k76ymprgkzHB9XCIZpgaxyLrmglFwrLSfDO4hKsSJGzkzpf6KvElYRajiB-Hf4DRPnh0NyVS18SaJfEBBlwdHgfHB59bJAa0KNslYidZL7SRQ5HzpZsu3yeOGH9enBTT3mhGvuELX6OGoYbx6xZ93_5QJfaqHYAiRaawlBB3liOivpf11xeVdH', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted row", "name": "django_durable.undo", "input": "gAAAAABrNTN1QMHYO04XtA9WtW01k63GUxWLgKvJ4x8FEf_n9p57Z2Fd7IJyp0CrEgBS4ZwwXfwuech7HzN93LUdcqntnV1DeIaUAEi6blrSI7pBOoHifW8=", "serialization": "stored"}, "min_format": 4}', true, NULL, NULL, NULL, NULL, '3ceed202-0a47-4550-abc4-6daef26ad7af', NULL, NULL, NULL, NULL, NULL),
	('d7554fcd-9a23-464d-9a39-4b839b0f0902', 'django_durable.undo', 'ENQUEUED', 'members', 0, DEFAULT, 100, 100, 100, '1270', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:14.056126+00', '2026-12-30 16:38:14.056126+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"follows": "member", "min_format": 4, "durable.about": ["testapp.customer:00000000-0000-0000-0000-000000000002"]}', true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2c7d1-05dc-793e-93b0-b4ea8167cbdc', 'django_durable.erase', 'WAITING', 'erasures', 0, DEFAULT, 101, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 63, '2026-12-30 16:38:14.236866+00', '2026-12-30 16:38:14.908914+00', NULL, NULL, '2026-12-30 16:38:14.256851+00', NULL, NULL, NULL, '2026-12-30 16:39:14.902915+00', 'any', '{"args":[["testapp.customer:00000000-0000-0000-0000-000000000002"],null,{"erased":0,"kept":{"encrypted":"holder","encrypted row":"holder","member":"unfinished"},"row_deleted":false}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"run d7554fcd-9a23-464d-9a39-4b839b0f0902","run encrypted","run encrypted row"}', NULL, '0dfc5c16-91f9-462b-b172-3d95f0f0d766', NULL, NULL, NULL, NULL, NULL),
	('01a2c7d1-030e-728f-9bf9-b822e864883e', 'tests.releases.stored_features.export', 'ENQUEUED', 'shop', 0, DEFAULT, 102, 102, 102, '1282', NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 2, 0, NULL, NULL, '2026-12-30 16:38:13.518531+00', '2026-12-30 16:38:14.914439+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["retrying"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"export retrying\""}],"state":{}},"lost":[],"message":"export retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 139, in export\n    perform(f\"export {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: export retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001fa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "a955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc"}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"export retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"export retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_features.py\\\", line 139, in export\\n    perform(f\\\"export {order}\\\")\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: export retrying\\n\",\"beside\":{}}", "ended_at": "2026-12-30T16:38:13.622312+00:00", "executor": "bbb9a85e-0b87-4496-a503-b0ae585fd72b", "started_at": "2026-12-30T16:38:13.547937+00:00"}]', 'bbb9a85e-0b87-4496-a503-b0ae585fd72b', NULL, NULL, NULL, NULL, '2026-12-30 16:38:14.569893+00'),
	('child a', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 104, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 66, '2026-12-30 16:38:14.960068+00', '2026-12-30 16:38:15.037944+00', NULL, NULL, '2026-12-30 16:38:15.033252+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a"],"kwargs":{}}', NULL, NULL, 'json', 1, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '4ddb749b-eda4-4a01-87ae-5427b6d003ef', NULL, NULL, NULL, NULL, NULL),
	('child c', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 106, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 68, '2026-12-30 16:38:14.971759+00', '2026-12-30 16:38:15.047179+00', NULL, NULL, '2026-12-30 16:38:15.033358+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["c"],"kwargs":{}}', NULL, NULL, 'json', 3, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '4ddb749b-eda4-4a01-87ae-5427b6d003ef', NULL, NULL, NULL, NULL, NULL),
	('child b', 'stored.hold_turn', 'SUCCESS', 'family', 0, DEFAULT, 105, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:14.966259+00', '2026-12-30 16:38:15.105023+00', NULL, NULL, '2026-12-30 16:38:15.095211+00', '2026-12-30 16:38:15.105023+00', NULL, NULL, NULL, NULL, '{"args":["b"],"kwargs":{}}', '"end b"', NULL, 'json', 2, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '8832ec23-929f-45d4-a967-ff895388ebd0', NULL, NULL, NULL, NULL, NULL),
	('child d', 'stored.hold_turn', 'SUCCESS', 'family', 0, DEFAULT, 107, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:14.977365+00', '2026-12-30 16:38:15.111897+00', NULL, NULL, '2026-12-30 16:38:15.095792+00', '2026-12-30 16:38:15.111897+00', NULL, NULL, NULL, NULL, '{"args":["d"],"kwargs":{}}', '"end d"', NULL, 'json', 4, NULL, NULL, '{}', '{}', false, NULL, 'async parent', NULL, NULL, '8832ec23-929f-45d4-a967-ff895388ebd0', NULL, NULL, NULL, NULL, NULL),
	('tenant acme', 'stored.report_schemas', 'WAITING', 'tenants', 0, DEFAULT, 115, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 75, '2026-12-30 16:38:18.122573+00', '2026-12-30 16:38:18.329026+00', NULL, NULL, '2026-12-30 16:38:18.281532+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 6, "django_durable.tenants.TenantContext": "acme"}', false, NULL, NULL, NULL, NULL, '9e217ed6-cdc3-4435-a548-8cc09d6962dc', NULL, NULL, NULL, NULL, NULL),
	('tenant gone', 'stored.report_schemas', 'WAITING', 'tenants', 0, DEFAULT, 116, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 76, '2026-12-30 16:38:18.138378+00', '2026-12-30 16:38:18.35639+00', NULL, NULL, '2026-12-30 16:38:18.286639+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 6, "django_durable.tenants.TenantContext": "gone"}', false, NULL, NULL, NULL, NULL, '9e217ed6-cdc3-4435-a548-8cc09d6962dc', NULL, NULL, NULL, NULL, NULL),
	('68e3dd9f-0367-4ca0-85b1-04aa98e21a5d', 'stored.append', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:20.60229+00', '2026-12-30 16:38:20.60229+00', '2026-12-30 17:38:20.599185+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 3"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"68e3dd9f-0367-4ca0-85b1-04aa98e21a5d","shadow":null,"eta":"2026-12-30T17:38:20.599185+00:00","expires":null,"group":"b0807a90-82ed-49e4-9314-579ece949347","group_index":2,"retries":0,"timelimit":[null,null],"root_id":"68e3dd9f-0367-4ca0-85b1-04aa98e21a5d","parent_id":null,"argsrepr":"([], ''member 3'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"68e3dd9f-0367-4ca0-85b1-04aa98e21a5d","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","group_id":"b0807a90-82ed-49e4-9314-579ece949347"},"subtask_type":null,"immutable":false}}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery succeeded', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 117, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:20.563088+00', '2026-12-30 16:38:20.696183+00', NULL, NULL, '2026-12-30 16:38:20.668917+00', '2026-12-30 16:38:20.696183+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"succeeded"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery succeeded","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery succeeded","parent_id":null,"argsrepr":"([], ''succeeded'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery succeeded","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', '"[''succeeded'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '5f565570-c692-4eec-b106-4564aefed146', NULL, NULL, NULL, NULL, NULL),
	('celery retrying', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2026-12-30 16:38:20.583172+00', '2026-12-30 16:38:20.750664+00', '2026-12-30 17:38:20.73626+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery retrying","parent_id":null,"argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"retrying\""}],"state":{}},"lost":[],"message":"retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}", "ended_at": "2026-12-30T16:38:20.750665+00:00", "executor": "5f565570-c692-4eec-b106-4564aefed146", "started_at": "2026-12-30T16:38:20.671958+00:00"}]', '5f565570-c692-4eec-b106-4564aefed146', NULL, NULL, NULL, NULL, NULL),
	('a8f64a0f-7286-4263-9c5d-4a5aaffeefac', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 120, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:20.58668+00', '2026-12-30 16:38:20.764488+00', NULL, NULL, '2026-12-30 16:38:20.672091+00', '2026-12-30 16:38:20.764488+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"link 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"a8f64a0f-7286-4263-9c5d-4a5aaffeefac","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"a8f64a0f-7286-4263-9c5d-4a5aaffeefac","parent_id":null,"argsrepr":"([], ''link 1'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"a8f64a0f-7286-4263-9c5d-4a5aaffeefac","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9"},"subtask_type":null,"immutable":false},{"task":"stored.append_on_retry","args":["link 2"],"kwargs":{},"options":{"task_id":"2e3f5630-93d6-4440-8136-5ddf8bc13934","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9"},"subtask_type":null,"immutable":false}],"chord":null}}}}', '"[''link 1'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '5f565570-c692-4eec-b106-4564aefed146', NULL, NULL, NULL, NULL, NULL),
	('2942d04f-dc6a-4df7-8acf-9d5bdfb4174c', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 122, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:20.595874+00', '2026-12-30 16:38:20.795637+00', NULL, NULL, '2026-12-30 16:38:20.672428+00', '2026-12-30 16:38:20.795637+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"2942d04f-dc6a-4df7-8acf-9d5bdfb4174c","shadow":null,"eta":null,"expires":null,"group":"b0807a90-82ed-49e4-9314-579ece949347","group_index":1,"retries":0,"timelimit":[null,null],"root_id":"2942d04f-dc6a-4df7-8acf-9d5bdfb4174c","parent_id":null,"argsrepr":"([], ''member 2'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"2942d04f-dc6a-4df7-8acf-9d5bdfb4174c","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","group_id":"b0807a90-82ed-49e4-9314-579ece949347"},"subtask_type":null,"immutable":false}}}}}', '"[''member 2'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '5f565570-c692-4eec-b106-4564aefed146', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.durable_workflow_status VALUES
	('2931e67a-cbea-4193-ad7b-4bffc2424496', 'celery.report_ending', 'SUCCESS', 'celery', 100, DEFAULT, 123, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-30 16:38:20.719963+00', '2026-12-30 16:38:20.874704+00', NULL, NULL, '2026-12-30 16:38:20.847269+00', '2026-12-30 16:38:20.874704+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '5f565570-c692-4eec-b106-4564aefed146', NULL, NULL, NULL, NULL, NULL),
	('celery failed', 'stored.decline', 'ERROR', 'celery', 0, DEFAULT, 118, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-30 16:38:20.579298+00', '2026-12-30 16:38:20.72327+00', NULL, NULL, '2026-12-30 16:38:20.671684+00', '2026-12-30 16:38:20.72327+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["failed"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.decline","id":"celery failed","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery failed","parent_id":null,"argsrepr":"(''failed'',)","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery failed","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{"origin":{"steps":[1],"then":1}}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["2931e67a-cbea-4193-ad7b-4bffc2424496"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '5f565570-c692-4eec-b106-4564aefed146', NULL, NULL, NULL, NULL, NULL),
	('c4c21b38-a369-4880-bd12-f1894cedccfe', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2026-12-30 16:38:20.592704+00', '2026-12-30 16:38:20.784356+00', '2026-12-30 17:38:20.770166+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"c4c21b38-a369-4880-bd12-f1894cedccfe","shadow":null,"eta":null,"expires":null,"group":"b0807a90-82ed-49e4-9314-579ece949347","group_index":0,"retries":0,"timelimit":[null,null],"root_id":"c4c21b38-a369-4880-bd12-f1894cedccfe","parent_id":null,"argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"c4c21b38-a369-4880-bd12-f1894cedccfe","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","group_id":"b0807a90-82ed-49e4-9314-579ece949347"},"subtask_type":null,"immutable":false}}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"member 1\""}],"state":{}},"lost":[],"message":"member 1","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: member 1\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}", "ended_at": "2026-12-30T16:38:20.784357+00:00", "executor": "5f565570-c692-4eec-b106-4564aefed146", "started_at": "2026-12-30T16:38:20.6723+00:00"}]', '5f565570-c692-4eec-b106-4564aefed146', NULL, NULL, NULL, NULL, NULL),
	('2e3f5630-93d6-4440-8136-5ddf8bc13934', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2026-12-30 16:38:20.759523+00', '2026-12-30 16:38:20.889518+00', '2026-12-30 17:38:20.879867+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"2e3f5630-93d6-4440-8136-5ddf8bc13934","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"a8f64a0f-7286-4263-9c5d-4a5aaffeefac","parent_id":"a8f64a0f-7286-4263-9c5d-4a5aaffeefac","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"2e3f5630-93d6-4440-8136-5ddf8bc13934","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9"},"subtask_type":null,"immutable":false}],"chord":null}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"link 2\""}],"state":{}},"lost":[],"message":"link 2","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: link 2\n","beside":{}}', 'json', NULL, NULL, NULL, '{"sent_by": "a8f64a0f-7286-4263-9c5d-4a5aaffeefac-1-c7ce66d0"}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}", "ended_at": "2026-12-30T16:38:20.889519+00:00", "executor": "5f565570-c692-4eec-b106-4564aefed146", "started_at": "2026-12-30T16:38:20.848185+00:00"}]', '5f565570-c692-4eec-b106-4564aefed146', NULL, NULL, NULL, NULL, NULL),
	('6dbccbf9-420b-46e6-b969-7a97a777eca6', 'celery.report_ending', 'ENQUEUED', 'celery', 100, DEFAULT, 126, 126, 126, '1457', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:20.935896+00', '2026-12-30 16:38:20.935896+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery revoked", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery revoked', 'stored.append', 'CANCELLED', 'celery', 0, DEFAULT, 125, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:20.915315+00', '2026-12-30 16:38:20.936426+00', NULL, NULL, NULL, '2026-12-30 16:38:20.936426+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"revoked"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery revoked","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery revoked","parent_id":null,"argsrepr":"[[], ''revoked'']","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery revoked","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''celery revoked'' was cancelled: revoked\""}],"state":{"workflow_id":{"value":"\"celery revoked\""},"reason":{"value":"\"revoked\""}}},"lost":[],"message":"run ''celery revoked'' was cancelled: revoked","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''celery revoked'' was cancelled: revoked\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["6dbccbf9-420b-46e6-b969-7a97a777eca6"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery queued', 'stored.append', 'ENQUEUED', 'celery', 0, DEFAULT, 127, 127, 127, '1460', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-30 16:38:20.945488+00', '2026-12-30 16:38:20.945488+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"queued"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery queued","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery queued","parent_id":null,"argsrepr":"[[], ''queued'']","kwargsrepr":"{}","origin":"gen8652@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery queued","reply_to":"1b505e19-6df1-3afa-a722-756ad1c0b5b9","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('public.django_migrations_id_seq', 58, true);
SELECT pg_catalog.setval('public.durable_arrival_seq', 1, false);
SELECT pg_catalog.setval('public.durable_celery_chordmember_id_seq', 1, true);
SELECT pg_catalog.setval('public.durable_claim_seq', 84, true);
SELECT pg_catalog.setval('public.durable_line_seq', 127, true);
SELECT pg_catalog.setval('public.durable_message_id_seq', 13, true);
SELECT pg_catalog.setval('public.durable_rate_start_id_seq', 2, true);
SELECT pg_catalog.setval('public.durable_rate_waiter_id_seq', 2, true);
SELECT pg_catalog.setval('public.durable_undo_id_seq', 17, true);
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
ALTER TABLE ONLY public.durable_limit_hold
    ADD CONSTRAINT durable_limit_hold_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.durable_limit
    ADD CONSTRAINT durable_limit_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.durable_lost_worker
    ADD CONSTRAINT durable_lost_worker_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_message
    ADD CONSTRAINT durable_message_pkey PRIMARY KEY (id);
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
CREATE INDEX durable_created_at ON public.durable_workflow_status USING btree (created_at);
CREATE INDEX durable_deadline ON public.durable_workflow_status USING btree (deadline) WHERE ((deadline IS NOT NULL) AND (status = ANY (ARRAY['DELAYED'::text, 'ENQUEUED'::text, 'PENDING'::text, 'WAITING'::text])));
CREATE UNIQUE INDEX durable_deduplication ON public.durable_workflow_status USING btree (queue, deduplication_id) WHERE (deduplication_id IS NOT NULL);
CREATE INDEX durable_due ON public.durable_workflow_status USING btree (delay_until) WHERE (status = 'DELAYED'::text);
CREATE INDEX durable_event_round ON public.durable_event_history USING btree (workflow_id, step) WHERE (step >= 0);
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
CREATE UNIQUE INDEX durable_message_once ON public.durable_message USING btree (workflow_id, idempotency_key) WHERE (idempotency_key IS NOT NULL);
CREATE INDEX durable_message_step ON public.durable_message USING btree (workflow_id, consumed_step);
CREATE INDEX durable_message_unread ON public.durable_message USING btree (workflow_id, topic, id) WHERE (consumed_step IS NULL);
CREATE INDEX durable_of_schedule ON public.durable_workflow_status USING btree (schedule_name, created_at DESC, id DESC) WHERE (schedule_name IS NOT NULL);
CREATE INDEX durable_owned ON public.durable_workflow_status USING btree (executor_id) WHERE (executor_id IS NOT NULL);
CREATE INDEX durable_partition ON public.durable_workflow_status USING btree (partition_key, created_at DESC, id DESC) WHERE (partition_key IS NOT NULL);
CREATE INDEX durable_rate_waiter_line ON public.durable_rate_waiter USING btree (key, id);
CREATE INDEX durable_rate_waiter_run ON public.durable_rate_waiter USING btree (workflow_id);
CREATE INDEX durable_rate_window ON public.durable_rate_start USING btree (bucket, started_at);
CREATE INDEX durable_schedule_next ON public.durable_schedule USING btree (next_at NULLS FIRST, starts_after) WHERE ((paused_at IS NULL) AND (problem IS NULL));
CREATE INDEX durable_settled ON public.durable_workflow_status USING btree (completed_at) WHERE (completed_at IS NOT NULL);
CREATE INDEX durable_stream_round ON public.durable_stream_entry USING btree (workflow_id, step) WHERE (step > 0);
CREATE INDEX durable_tail ON public.durable_workflow_status USING btree (enqueued_xid) WHERE (enqueued_xid IS NOT NULL);
CREATE INDEX durable_timed_out ON public.durable_workflow_status USING btree (completed_at DESC, id DESC) WHERE ((deadline <= completed_at) AND (status = 'CANCELLED'::text));
CREATE INDEX durable_turn_changed ON public.durable_turn USING btree (change_seq) WHERE (change_seq IS NOT NULL);
CREATE INDEX durable_turn_order ON public.durable_turn USING btree (key, state, "position") WHERE (NOT (state = 'left'::text));
CREATE INDEX durable_undo_of_run ON public.durable_undo USING btree (workflow_id, key);
CREATE UNIQUE INDEX durable_unique_call ON public.durable_workflow_status USING btree (((headers ->> 'unique_call'::text)), queue) WHERE ((deduplication_id IS NOT NULL) AND (headers ? 'unique_call'::text));
CREATE INDEX durable_unsuccessful ON public.durable_workflow_status USING btree (status, created_at DESC, id DESC) WHERE (status = ANY (ARRAY['CANCELLED'::text, 'ERROR'::text, 'MAX_RECOVERY_ATTEMPTS_EXCEEDED'::text]));
CREATE INDEX durable_versioned_follow_ups ON public.durable_workflow_status USING btree (app_version) WHERE ((completed_at IS NULL) AND (headers ? 'preferred_version'::text));
CREATE INDEX durable_wait_topics ON public.durable_workflow_status USING gin (wait_topics) WITH (fastupdate=off) WHERE ((status = 'WAITING'::text) AND (wait_topics IS NOT NULL));
CREATE INDEX durable_waiters ON public.durable_workflow_status USING btree (wait_topic) WHERE ((status = 'WAITING'::text) AND (wait_topic IS NOT NULL));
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
