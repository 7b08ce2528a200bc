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
    steps jsonb,
    team text
);
COMMENT ON COLUMN public.durable_executor.queues IS 'Queues it was narrowed to; empty = all';
COMMENT ON COLUMN public.durable_executor.excluded_queues IS 'Queues it leaves to other workers';
COMMENT ON COLUMN public.durable_executor.is_worker IS 'False for a process that only executes start()';
COMMENT ON COLUMN public.durable_executor.format IS 'Newest format of runs that its release can execute';
COMMENT ON COLUMN public.durable_executor.slots IS 'How many sync runs it can execute at once';
COMMENT ON COLUMN public.durable_executor.async_slots IS 'How many async runs it can execute at once';
COMMENT ON COLUMN public.durable_executor.steps IS 'Long steps at the last heartbeat: run id -> [[number, name, seconds]]';
COMMENT ON COLUMN public.durable_executor.team IS 'Workers with the same value take turns to look for work';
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
	(18, 'durable', '0001_initial', '2026-12-31 19:17:04.520738+00'),
	(19, 'durable', '0002_limits_that_count', '2026-12-31 19:17:04.521464+00'),
	(20, 'durable', '0003_waits_for_several', '2026-12-31 19:17:04.521981+00'),
	(21, 'durable', '0004_rare_ends', '2026-12-31 19:17:04.522459+00'),
	(22, 'durable', '0005_delays_in_seconds', '2026-12-31 19:17:04.522868+00'),
	(23, 'durable', '0006_names_that_show', '2026-12-31 19:17:04.523264+00'),
	(24, 'durable', '0007_attempts_on_record', '2026-12-31 19:17:04.523619+00'),
	(25, 'durable', '0008_workers_tell_what_they_exclude', '2026-12-31 19:17:04.523973+00'),
	(26, 'durable', '0009_find_failures_and_keys', '2026-12-31 19:17:04.524383+00'),
	(27, 'durable', '0010_schedules_that_fire', '2026-12-31 19:17:04.524714+00'),
	(28, 'durable', '0011_keys_of_calls', '2026-12-31 19:17:04.525036+00'),
	(29, 'durable', '0012_places_of_cancelled_runs', '2026-12-31 19:17:04.525389+00'),
	(30, 'durable', '0013_no_arrivals', '2026-12-31 19:17:04.525712+00'),
	(31, 'durable', '0014_rights_of_commands', '2026-12-31 19:17:04.526028+00'),
	(32, 'durable', '0015_one_insert_of_runs', '2026-12-31 19:17:04.526384+00'),
	(33, 'durable', '0016_unstarted_runs_and_workers', '2026-12-31 19:17:04.526708+00'),
	(34, 'durable', '0017_formats', '2026-12-31 19:17:04.527027+00'),
	(35, 'durable', '0018_fingerprints', '2026-12-31 19:17:04.527386+00'),
	(36, 'durable', '0019_identifier_characters', '2026-12-31 19:17:04.527702+00'),
	(37, 'durable', '0020_unique_calls', '2026-12-31 19:17:04.528026+00'),
	(38, 'durable', '0021_schedule_start_times', '2026-12-31 19:17:04.528528+00'),
	(39, 'durable', '0022_activity_and_lost_workers', '2026-12-31 19:17:04.528881+00'),
	(40, 'durable', '0023_turns', '2026-12-31 19:17:04.529264+00'),
	(41, 'durable', '0024_follow_ups', '2026-12-31 19:17:04.529631+00'),
	(42, 'durable', '0025_step_limits', '2026-12-31 19:17:04.529972+00'),
	(43, 'durable', '0026_limit_patterns', '2026-12-31 19:17:04.530349+00'),
	(44, 'durable', '0027_versions_of_follow_ups', '2026-12-31 19:17:04.530705+00'),
	(45, 'durable', '0028_unread_messages_and_follow_ups', '2026-12-31 19:17:04.531097+00'),
	(46, 'durable', '0029_kept_runs', '2026-12-31 19:17:04.531474+00'),
	(47, 'durable', '0030_lighter_run_table', '2026-12-31 19:17:04.531861+00'),
	(48, 'durable', '0031_runs_about_rows', '2026-12-31 19:17:04.532302+00'),
	(49, 'durable', '0032_subjects_of_notifications', '2026-12-31 19:17:04.532675+00'),
	(50, 'durable', '0033_column_comments', '2026-12-31 19:17:04.533056+00'),
	(51, 'durable', '0034_unambiguous_indexes', '2026-12-31 19:17:04.533466+00'),
	(52, 'durable', '0035_plans_of_functions', '2026-12-31 19:17:04.533859+00'),
	(53, 'durable', '0036_argument_digests', '2026-12-31 19:17:04.551235+00'),
	(54, 'durable', '0037_message_conflicts', '2026-12-31 19:17:04.555284+00'),
	(55, 'durable', '0038_priorities_of_woken_runs', '2026-12-31 19:17:04.579513+00'),
	(56, 'durable', '0039_teams', '2026-12-31 19:17:04.587815+00'),
	(59, 'durable', '0001_squashed_0035', '2026-12-31 19:17:04.635322+00'),
	(60, 'durable_celery', '0001_initial', '2026-12-31 19:17:06.355023+00');
INSERT INTO public.durable_celery_chord VALUES
	('f4f2cf14-ae59-4966-85f7-9b2a9670c149', 3, 0, 1, false, NULL);
INSERT INTO public.durable_celery_chordmember VALUES
	(1, 'efce5e7e-0cdd-4044-83b3-a7bb479af2c0', 1, '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d7d', 'f4f2cf14-ae59-4966-85f7-9b2a9670c149');
INSERT INTO public.durable_celery_result VALUES
	('celery-task-meta-celery succeeded', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b22737563636565646564225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d33315431393a31373a32312e3131303830302b30303a3030222c20227461736b5f6964223a202263656c65727920737563636565646564227d', '2125-07-25 19:17:21.112442+00'),
	('celery-task-meta-celery failed', '\x7b22737461747573223a20224641494c555245222c2022726573756c74223a207b226578635f74797065223a202256616c75654572726f72222c20226578635f6d657373616765223a205b226661696c6564225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652033362c20696e206465636c696e655c6e2020202072616973652056616c75654572726f72286e616d65295c6e56616c75654572726f723a206661696c65645c6e222c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d33315431393a31373a32312e3133363830302b30303a3030222c20227461736b5f6964223a202263656c657279206661696c6564227d', '2125-07-25 19:17:21.138877+00'),
	('celery-task-meta-celery retrying', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b227265747279696e67225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228277265747279696e6727295c6e222c20226368696c6472656e223a205b5b5b2263656c657279207265747279696e67222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c20227461736b5f6964223a202263656c657279207265747279696e67227d', '2125-07-25 19:17:21.1689+00'),
	('celery-task-meta-6c0b7273-680a-4550-9a5c-9baa90fd2fd9', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226c696e6b2031225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5b5b2236623135313566342d373365642d343836342d383264632d633737313534326166323963222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a2022323032362d31322d33315431393a31373a32312e3137393833342b30303a3030222c20227461736b5f6964223a202236633062373237332d363830612d343535302d396135632d396261613930666432666439227d', '2125-07-25 19:17:21.180837+00'),
	('celery-task-meta-9d4d39a0-277c-4513-8b41-5067ec4a7a00', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226d656d6265722031225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276d656d626572203127295c6e222c20226368696c6472656e223a205b5b5b2239643464333961302d323737632d343531332d386234312d353036376563346137613030222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c202267726f75705f6964223a202266346632636631342d616535392d343936362d383566372d396232613936373063313439222c20227461736b5f6964223a202239643464333961302d323737632d343531332d386234312d353036376563346137613030227d', '2125-07-25 19:17:21.193071+00'),
	('celery-task-meta-efce5e7e-0cdd-4044-83b3-a7bb479af2c0', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d33315431393a31373a32312e3230313534382b30303a3030222c202267726f75705f6964223a202266346632636631342d616535392d343936362d383566372d396232613936373063313439222c20227461736b5f6964223a202265666365356537652d306364642d343034342d383362332d613762623437396166326330227d', '2125-07-25 19:17:21.202174+00'),
	('celery-task-meta-6b1515f4-73ed-4864-82dc-c771542af29c', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226c696e6b2032225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276c696e6b203227295c6e222c20226368696c6472656e223a205b5b5b2236623135313566342d373365642d343836342d383264632d633737313534326166323963222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c2022706172656e745f6964223a202236633062373237332d363830612d343535302d396135632d396261613930666432666439222c20227461736b5f6964223a202236623135313566342d373365642d343836342d383264632d633737313534326166323963227d', '2125-07-25 19:17:21.259336+00'),
	('revoked-celery revoked', '\x', '2026-12-31 22:17:21.283631+00'),
	('celery-task-meta-celery revoked', '\x7b22737461747573223a20225245564f4b4544222c2022726573756c74223a207b226578635f74797065223a20225461736b5265766f6b65644572726f72222c20226578635f6d657373616765223a205b227265766f6b6564225d2c20226578635f6d6f64756c65223a202263656c6572792e657863657074696f6e73227d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a206e756c6c2c2022646174655f646f6e65223a2022323032362d31322d33315431393a31373a32312e3330303235312b30303a3030222c20227461736b5f6964223a202263656c657279207265766f6b6564227d', '2125-07-25 19:17:21.301508+00');
INSERT INTO public.durable_event VALUES
	('stage', '"begun"', 'json', '2026-12-31 19:17:14.258547+00', 'step'),
	('stage', '"begun"', 'json', '2026-12-31 19:17:14.453029+00', 'parked'),
	('stage', '"begun"', 'json', '2026-12-31 19:17:14.640429+00', 'time'),
	('stage', '"begun"', 'json', '2026-12-31 19:17:14.657593+00', 'message'),
	('stage', '"begun"', 'json', '2026-12-31 19:17:14.671184+00', 'timeout'),
	('stage', '"begun"', 'json', '2026-12-31 19:17:14.684754+00', 'children'),
	('stage', '"begun"', 'json', '2026-12-31 19:17:14.700393+00', 'event'),
	('stage', '"begun"', 'json', '2026-12-31 19:17:14.715226+00', 'retry'),
	('stage', '"ended"', 'json', '2026-12-31 19:17:14.81445+00', 'nothing'),
	('stage', '"begun"', 'json', '2026-12-31 19:17:14.609817+00', 'forked'),
	('progress', '0.0', 'json', '2026-12-31 19:17:15.40507+00', 'batch failed'),
	('progress', '0.4', 'json', '2026-12-31 19:17:15.46986+00', 'batch paused'),
	('progress', '0.4', 'json', '2026-12-31 19:17:15.480912+00', 'selected'),
	('report', '{"erased":0,"kept":{"encrypted row":"holder","encrypted":"holder","ddb688a4-42ec-45d1-9627-a2f49c85268f":"unfinished","member":"needed"},"row_deleted":false}', 'json', '2026-12-31 19:17:16.246369+00', '01a2cd88-f9ed-7dd0-91e6-a38a4cfb7d7a'),
	('key', '"keyed step-2-50e16bdd"', 'json', '2026-12-31 19:17:18.212838+00', 'keyed step');
INSERT INTO public.durable_event_history VALUES
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.258798+00', 'step'),
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.453047+00', 'parked'),
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.609817+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.640443+00', 'time'),
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.657607+00', 'message'),
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.671197+00', 'timeout'),
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.684768+00', 'children'),
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.70041+00', 'event'),
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.71524+00', 'retry'),
	('stage', 10, '"ended"', 'json', '2026-12-31 19:17:14.814469+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-31 19:17:14.609817+00', 'forked'),
	('progress', 2, '0.0', 'json', '2026-12-31 19:17:15.405096+00', 'batch failed'),
	('progress', 2, '0.4', 'json', '2026-12-31 19:17:15.469881+00', 'batch paused'),
	('progress', 2, '0.4', 'json', '2026-12-31 19:17:15.480932+00', 'selected'),
	('report', 2, '{"erased":0,"kept":{"encrypted row":"holder","encrypted":"holder","ddb688a4-42ec-45d1-9627-a2f49c85268f":"unfinished","member":"needed"},"row_deleted":false}', 'json', '2026-12-31 19:17:16.246385+00', '01a2cd88-f9ed-7dd0-91e6-a38a4cfb7d7a'),
	('key', 2, '"keyed step-2-50e16bdd"', 'json', '2026-12-31 19:17:18.212872+00', 'keyed step');
INSERT INTO public.durable_executor VALUES
	('4e787854-71b1-4689-ae5e-6bbe51d9aa8f', 'released', 5327, NULL, '["celery-payments"]', '2026-12-31 19:17:06.677211+00', '2026-12-31 19:17:06.677211+00', '2026-12-31 19:17:36.677211+00', '[]', true, 7, 10, 1000, NULL, '[[7, null, ["celery-payments"], [], true, false], true]'),
	('07de012b-25d9-4e85-b339-6ae855c1cd8e', 'released', 5372, NULL, '[]', '2026-12-31 19:17:14.200506+00', '2026-12-31 19:17:14.200506+00', '2026-12-31 19:17:44.200506+00', '[]', true, 7, 10, 1000, NULL, '[[7, null, [], [], true, false], true]');
INSERT INTO public.durable_limit VALUES
	('stripe', 1, 2, '36500 days', false),
	('customer:*', 1, NULL, NULL, true),
	('mail', NULL, 1, '36500 days', false);
INSERT INTO public.durable_limit_hold VALUES
	('celery:stored.remind', '2126-12-07 19:17:06.366543+00'),
	('held', '2126-12-07 19:17:15.124633+00'),
	('pause	stored.newsletter', '9800-01-01 00:00:00+00');
INSERT INTO public.durable_message VALUES
	(1, 'a', '1', 'json', NULL, '2026-12-31 19:17:14.931976+00', 3, 'branches'),
	(2, '', '"yes"', 'json', NULL, '2026-12-31 19:17:14.998292+00', 2, '01a2cd88-f671-7337-a679-826eb75fcf09'),
	(3, 'other', '"unread"', 'json', 'once', '2026-12-31 19:17:15.097763+00', NULL, 'time'),
	(4, 'a', '1', 'json', NULL, '2026-12-31 19:17:15.440016+00', 2, 'async'),
	(5, '', 'null', 'json', NULL, '2026-12-31 19:17:16.368921+00', 2, 'child b'),
	(6, '', 'null', 'json', NULL, '2026-12-31 19:17:16.371165+00', 2, 'child d'),
	(7, '', 'null', 'json', NULL, '2026-12-31 19:17:16.477973+00', NULL, 'paused woken'),
	(8, '', 'null', 'json', NULL, '2026-12-31 19:17:16.479815+00', NULL, 'paused new'),
	(12, 'c', '"c"', 'json', NULL, '2026-12-31 19:17:16.492681+00', 5, 'one done'),
	(9, 'b', '"b"', 'json', NULL, '2026-12-31 19:17:16.489059+00', 3, 'several done'),
	(10, 'c', '"c"', 'json', NULL, '2026-12-31 19:17:16.490299+00', 5, 'several done'),
	(11, 'e', '"e"', 'json', NULL, '2026-12-31 19:17:16.491347+00', 9, 'several done'),
	(13, 'a', '"a"', 'json', NULL, '2026-12-31 19:17:17.572174+00', 1, 'one done'),
	(14, '', '"letter"', 'json', NULL, '2026-12-31 19:17:18.227469+00', 1, 'listener');
INSERT INTO public.durable_queue VALUES
	('default', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:04.722383+00', '2026-12-31 19:17:04.722397+00'),
	('celery-payments', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-31 19:17:06.774641+00', NULL, true, false, '2026-12-31 19:17:06.361891+00', '2026-12-31 19:17:06.361909+00'),
	('celery-redelivery', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-31 19:17:10.668467+00', NULL, true, false, '2026-12-31 19:17:08.022187+00', '2026-12-31 19:17:08.022205+00'),
	('mail', 2, NULL, 5, '00:01:00', NULL, NULL, NULL, NULL, true, NULL, NULL, true, false, '2026-12-31 19:17:14.543868+00', '2026-12-31 19:17:14.543883+00'),
	('closed', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-31 19:17:14.549513+00', NULL, true, false, '2026-12-31 19:17:14.546561+00', '2026-12-31 19:17:14.546572+00'),
	('shop', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:15.101145+00', '2026-12-31 19:17:15.101158+00'),
	('rows', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:15.553146+00', '2026-12-31 19:17:15.55316+00'),
	('encrypted', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:15.647559+00', '2026-12-31 19:17:15.647578+00'),
	('erasures', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:15.697669+00', '2026-12-31 19:17:15.697683+00'),
	('members', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-31 19:17:15.739311+00', NULL, true, false, '2026-12-31 19:17:15.700305+00', '2026-12-31 19:17:15.700315+00'),
	('family', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:16.265177+00', '2026-12-31 19:17:16.26519+00'),
	('newsletters', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:16.447879+00', '2026-12-31 19:17:16.447891+00'),
	('races', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:16.483518+00', '2026-12-31 19:17:16.483529+00'),
	('repeats', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:17.616677+00', '2026-12-31 19:17:17.616694+00'),
	('tenants', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:19.245612+00', '2026-12-31 19:17:19.245637+00'),
	('celery', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-31 19:17:21.018325+00', '2026-12-31 19:17:21.018343+00');
INSERT INTO public.durable_rate_start VALUES
	(1, 'limitstripe', '2026-12-31 19:17:14.772812+00'),
	(2, 'limitmail', '2026-12-31 19:17:15.240742+00');
INSERT INTO public.durable_rate_waiter VALUES
	(1, 'mail', 'over rate-1-72231043', 'over rate', 'post', 1, '2126-12-07 19:17:15.240742+00'),
	(2, 'held', 'held step-1-72231043', 'held step', 'post', 1, '2126-12-07 19:17:15.124633+00');
INSERT INTO public.durable_schedule VALUES
	('paused', 'stored.report', NULL, '30 2 * * mon', NULL, 'Asia/Tokyo', '{"args":[],"kwargs":{"value":{"$":"timedelta","v":[1,0,0]}}}', 'json', 'latest', '00:01:00', '2026-12-31 19:17:04.789938+00', NULL, NULL, false, '2026-12-31 19:17:04.787509+00', '2026-12-31 19:17:04.787516+00', NULL, '{}', NULL, '2026-12-31 19:17:04.789838+00'),
	('yearly', 'stored.report', NULL, '0 0 1 1 *', NULL, 'UTC', '{"args":["declared"],"kwargs":{}}', 'json', 'latest', NULL, '2026-12-31 19:17:04.795705+00', NULL, NULL, true, '2026-12-31 19:17:04.79358+00', '2026-12-31 19:17:04.793589+00', NULL, '{}', NULL, '2026-12-31 19:17:04.795605+00'),
	('often', 'stored.report', NULL, NULL, '00:00:01', 'UTC', '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', 'json', 'latest', NULL, NULL, '2026-12-31 19:17:05+00', NULL, false, '2026-12-31 19:17:04.782+00', '2026-12-31 19:17:04.782007+00', '2026-12-31 19:17:06+00', '{"priority": 7}', NULL, '2026-12-31 19:17:04.782243+00');
INSERT INTO public.durable_step_output VALUES
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:09.566352+00', '2026-12-31 19:17:09.566352+00', 'celery redelivered', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"WorkerLostError(\"The task''s process exited unexpectedly with exit code -9.\")","due":1798744630.563716,"delay":0,"next":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen5343@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"b48e8a26-f919-3d4d-be13-f7e16571073c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null},"redelivered":true,"losses":1,"key":"celery redelivered-1-c7ce66d0"}},"exception":"{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-31 19:17:08.419832+00', '2026-12-31 19:17:09.570625+00', 'celery redelivered', NULL, NULL, NULL),
	(-3, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:10.683521+00', '2026-12-31 19:17:10.683521+00', 'celery redelivered', NULL, NULL, NULL),
	(3, 'attempt', '{"state":"RETRY","error":"WorkerLostError(\"The task''s process exited unexpectedly with exit code -9.\")","due":1798744632.6811748,"delay":0,"next":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen5343@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"b48e8a26-f919-3d4d-be13-f7e16571073c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null},"redelivered":true,"losses":2,"key":"celery redelivered-1-c7ce66d0"}},"exception":"{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-31 19:17:10.598606+00', '2026-12-31 19:17:10.685648+00', 'celery redelivered', NULL, NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.258493+00', '2026-12-31 19:17:14.258493+00', 'step', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.267545+00', '2026-12-31 19:17:14.267545+00', 'step', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.278577+00', '2026-12-31 19:17:14.278688+00', 'step', NULL, NULL, '43ee8c216cbc83a9'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.284957+00', '2026-12-31 19:17:14.29403+00', 'step', NULL, NULL, '6909e597fca01951'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.298279+00', '2026-12-31 19:17:14.298279+00', 'step', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-31 19:17:14.295987+00', '2026-12-31 19:17:14.301554+00', 'step', NULL, NULL, '01431555de00672a'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.3036+00', '2026-12-31 19:17:14.304031+00', 'step', NULL, NULL, '2b677ac5b9ef0375'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.309985+00', '2026-12-31 19:17:14.309986+00', 'step', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"step-8"', NULL, 'json', 'step-8', 1, '2026-12-31 19:17:14.325472+00', '2026-12-31 19:17:14.325473+00', 'step', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'step-8', 1, '2026-12-31 19:17:14.35826+00', '2026-12-31 19:17:14.358261+00', 'step', NULL, NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.452992+00', '2026-12-31 19:17:14.452992+00', 'parked', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.458264+00', '2026-12-31 19:17:14.458264+00', 'parked', NULL, NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.609784+00', '2026-12-31 19:17:14.609784+00', 'nothing', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.611987+00', '2026-12-31 19:17:14.611987+00', 'nothing', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.614629+00', '2026-12-31 19:17:14.61474+00', 'nothing', NULL, NULL, 'b63cd109d4f39297'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.615991+00', '2026-12-31 19:17:14.616145+00', 'nothing', NULL, NULL, 'c68a532e4042f4c0'),
	(8, 'durable.enqueue', '"timeout-8"', NULL, 'json', 'timeout-8', 1, '2026-12-31 19:17:14.680687+00', '2026-12-31 19:17:14.680688+00', 'timeout', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.684741+00', '2026-12-31 19:17:14.684741+00', 'children', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.685938+00', '2026-12-31 19:17:14.685938+00', 'children', NULL, NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.61921+00', '2026-12-31 19:17:14.61921+00', 'nothing', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-31 19:17:14.617311+00', '2026-12-31 19:17:14.621448+00', 'nothing', NULL, NULL, '67d8dd43ad5efa0d'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.622768+00', '2026-12-31 19:17:14.623193+00', 'nothing', NULL, NULL, '06fe300b45d6d53a'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.624324+00', '2026-12-31 19:17:14.624325+00', 'nothing', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-31 19:17:14.628625+00', '2026-12-31 19:17:14.628626+00', 'nothing', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.640414+00', '2026-12-31 19:17:14.640414+00', 'time', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.641685+00', '2026-12-31 19:17:14.641685+00', 'time', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.642707+00', '2026-12-31 19:17:14.642817+00', 'time', NULL, NULL, '49345157f605b21b'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.64381+00', '2026-12-31 19:17:14.643933+00', 'time', NULL, NULL, '95e59de6464503ab'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.646808+00', '2026-12-31 19:17:14.646808+00', 'time', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-31 19:17:14.645101+00', '2026-12-31 19:17:14.648867+00', 'time', NULL, NULL, '7e33bc298dd28ca3'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.650163+00', '2026-12-31 19:17:14.650519+00', 'time', NULL, NULL, 'a35f0d7f84a47f32'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.651502+00', '2026-12-31 19:17:14.651503+00', 'time', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"time-8"', NULL, 'json', 'time-8', 1, '2026-12-31 19:17:14.653653+00', '2026-12-31 19:17:14.653654+00', 'time', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.657581+00', '2026-12-31 19:17:14.657581+00', 'message', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.658619+00', '2026-12-31 19:17:14.658619+00', 'message', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.65944+00', '2026-12-31 19:17:14.659509+00', 'message', NULL, NULL, '4af3237b3c53aeeb'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.660337+00', '2026-12-31 19:17:14.660471+00', 'message', NULL, NULL, '5685d686160d4dc7'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.662424+00', '2026-12-31 19:17:14.662424+00', 'message', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-31 19:17:14.661417+00', '2026-12-31 19:17:14.6636+00', 'message', NULL, NULL, '4368c6b1a4c3e8e3'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.664663+00', '2026-12-31 19:17:14.665029+00', 'message', NULL, NULL, '0678b3e20e7c5bdc'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.665919+00', '2026-12-31 19:17:14.665919+00', 'message', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"message-8"', NULL, 'json', 'message-8', 1, '2026-12-31 19:17:14.667562+00', '2026-12-31 19:17:14.667562+00', 'message', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.671164+00', '2026-12-31 19:17:14.671164+00', 'timeout', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.672109+00', '2026-12-31 19:17:14.672109+00', 'timeout', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.672883+00', '2026-12-31 19:17:14.672954+00', 'timeout', NULL, NULL, 'a9cd2644f32c5449'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.673703+00', '2026-12-31 19:17:14.673808+00', 'timeout', NULL, NULL, '077908804a4734ff'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.675575+00', '2026-12-31 19:17:14.675575+00', 'timeout', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-31 19:17:14.674707+00', '2026-12-31 19:17:14.676727+00', 'timeout', NULL, NULL, '9857deb921638961'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.677866+00', '2026-12-31 19:17:14.678136+00', 'timeout', NULL, NULL, '84e4e31b1ce2a856'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.678993+00', '2026-12-31 19:17:14.678993+00', 'timeout', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.686849+00', '2026-12-31 19:17:14.686926+00', 'children', NULL, NULL, '0cb43d5893d3705d'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.687897+00', '2026-12-31 19:17:14.688026+00', 'children', NULL, NULL, '0dd7715d367e3d91'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.690118+00', '2026-12-31 19:17:14.690118+00', 'children', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-31 19:17:14.68911+00', '2026-12-31 19:17:14.691505+00', 'children', NULL, NULL, '5bfe12b262460970'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.692784+00', '2026-12-31 19:17:14.693176+00', 'children', NULL, NULL, '16979affd5432cb3'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.694151+00', '2026-12-31 19:17:14.694152+00', 'children', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"children-8"', NULL, 'json', 'children-8', 1, '2026-12-31 19:17:14.696084+00', '2026-12-31 19:17:14.696085+00', 'children', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.700377+00', '2026-12-31 19:17:14.700377+00', 'event', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.70167+00', '2026-12-31 19:17:14.70167+00', 'event', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.702631+00', '2026-12-31 19:17:14.702712+00', 'event', NULL, NULL, '09514a58ea461e35'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.703625+00', '2026-12-31 19:17:14.703763+00', 'event', NULL, NULL, '23090a2a0acf61bc'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.705717+00', '2026-12-31 19:17:14.705717+00', 'event', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-31 19:17:14.704808+00', '2026-12-31 19:17:14.707025+00', 'event', NULL, NULL, 'e0061345a82c6e74'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.708136+00', '2026-12-31 19:17:14.708406+00', 'event', NULL, NULL, 'e37a300f4fe2d113'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.709299+00', '2026-12-31 19:17:14.7093+00', 'event', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"event-8"', NULL, 'json', 'event-8', 1, '2026-12-31 19:17:14.711045+00', '2026-12-31 19:17:14.711046+00', 'event', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.715214+00', '2026-12-31 19:17:14.715214+00', 'retry', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.716394+00', '2026-12-31 19:17:14.716394+00', 'retry', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.717313+00', '2026-12-31 19:17:14.717386+00', 'retry', NULL, NULL, '6da46ddf8468f05d'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.718274+00', '2026-12-31 19:17:14.718392+00', 'retry', NULL, NULL, 'cddaf162a61d1905'),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.720539+00', '2026-12-31 19:17:14.720539+00', 'retry', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-31 19:17:14.719478+00', '2026-12-31 19:17:14.721934+00', 'retry', NULL, NULL, '1cde4e3d0955a61a'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.723204+00', '2026-12-31 19:17:14.723523+00', 'retry', NULL, NULL, 'd674cd61af58f398'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.7245+00', '2026-12-31 19:17:14.724501+00', 'retry', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"retry-8"', NULL, 'json', 'retry-8', 1, '2026-12-31 19:17:14.726388+00', '2026-12-31 19:17:14.726388+00', 'retry', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'fetch', '"a 1"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.732064+00', '2026-12-31 19:17:14.73289+00', 'branches', '/branch.1:1', NULL, 'a6be48ccecaaf298'),
	(2, 'fetch', '"b 1"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.732549+00', '2026-12-31 19:17:14.734596+00', 'branches', '/branch.2:1', NULL, '5235d62df8e4486e'),
	(1, 'work', '"before"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.746403+00', '2026-12-31 19:17:14.746465+00', 'fails', NULL, NULL, 'a1e720fdb75dd1e3'),
	(2, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.748008+00', '2026-12-31 19:17:14.74834+00', 'fails', NULL, NULL, '6a52438cd44750d2'),
	(9, 'durable.result', '"child"', NULL, 'json', 'nothing-8', 1, '2026-12-31 19:17:14.813297+00', '2026-12-31 19:17:14.813298+00', 'nothing', NULL, NULL, NULL),
	(10, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.81444+00', '2026-12-31 19:17:14.81444+00', 'nothing', NULL, NULL, NULL),
	(11, 'durable.close_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.8154+00', '2026-12-31 19:17:14.8154+00', 'nothing', NULL, NULL, NULL),
	(12, 'work', '"last"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.816235+00', '2026-12-31 19:17:14.816309+00', 'nothing', NULL, NULL, '37bc2510e33a79c3'),
	(9, 'durable.result', '"child"', NULL, 'json', 'time-8', 1, '2026-12-31 19:17:14.82099+00', '2026-12-31 19:17:14.820991+00', 'time', NULL, NULL, NULL),
	(10, 'durable.sleep', '1798748234.821503', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.822091+00', '2026-12-31 19:17:14.822091+00', 'time', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'message-8', 1, '2026-12-31 19:17:14.827234+00', '2026-12-31 19:17:14.827234+00', 'message', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'timeout-8', 1, '2026-12-31 19:17:14.833369+00', '2026-12-31 19:17:14.83337+00', 'timeout', NULL, NULL, NULL),
	(11, 'durable.recv.timer', '1798748234.835678', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.836372+00', '2026-12-31 19:17:14.836373+00', 'timeout', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'children-8', 1, '2026-12-31 19:17:14.84189+00', '2026-12-31 19:17:14.841891+00', 'children', NULL, NULL, NULL),
	(10, 'durable.enqueue', '"child"', NULL, 'json', 'child', 1, '2026-12-31 19:17:14.846766+00', '2026-12-31 19:17:14.846767+00', 'children', NULL, '{"keys": ["18047ee17a8bac731eef"]}', NULL),
	(11, 'durable.enqueue', '"children-11"', NULL, 'json', 'children-11', 1, '2026-12-31 19:17:14.849117+00', '2026-12-31 19:17:14.849117+00', 'children', NULL, '{"keys": ["a0fe835dfdc301b96518"]}', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'event-8', 1, '2026-12-31 19:17:14.860095+00', '2026-12-31 19:17:14.860096+00', 'event', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'retry-8', 1, '2026-12-31 19:17:14.865812+00', '2026-12-31 19:17:14.865813+00', 'retry', NULL, NULL, NULL),
	(-10, 'durable.retries', '{"until": 1798748010.4008486, "failures": 1, "outages": 0, "step": "later", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"later\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"later\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 73, in later\\n    raise ConnectionError(name)\\nConnectionError: later\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.867796+00', '2026-12-31 19:17:14.867796+00', 'retry', NULL, NULL, NULL),
	(3, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.963215+00', '2026-12-31 19:17:14.963215+00', 'branches', '/branch.1:2', NULL, NULL),
	(7, 'fetch', '"a 2"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.964976+00', '2026-12-31 19:17:14.965348+00', 'branches', '/branch.1:4', NULL, 'f2c52816bfe15ed9');
INSERT INTO public.durable_step_output VALUES
	(1, 'ask', '"ended"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.040151+00', '2026-12-31 19:17:15.040218+00', '01a2cd88-f671-7337-a679-826eb75fcf09', '=ended:1', NULL, '70e8d0d17da1f4ec'),
	(2, 'durable.recv', '"yes"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.041585+00', '2026-12-31 19:17:15.041585+00', '01a2cd88-f671-7337-a679-826eb75fcf09', '=ended:2', NULL, NULL),
	(1, 'ask', '"waiting"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.044531+00', '2026-12-31 19:17:15.044591+00', '01a2cd88-f679-76cc-8864-648e0f6e809f', '=waiting:1', NULL, '5ea8074c9a49eaee'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.609784+00', '2026-12-31 19:17:14.609784+00', 'forked', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.611987+00', '2026-12-31 19:17:14.611987+00', 'forked', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.614629+00', '2026-12-31 19:17:14.61474+00', 'forked', NULL, NULL, 'b63cd109d4f39297'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.615991+00', '2026-12-31 19:17:14.616145+00', 'forked', NULL, NULL, 'c68a532e4042f4c0'),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-31 19:17:14.617311+00', '2026-12-31 19:17:14.621448+00', 'forked', NULL, NULL, '67d8dd43ad5efa0d'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:14.622768+00', '2026-12-31 19:17:14.623193+00', 'forked', NULL, NULL, '06fe300b45d6d53a'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:14.624324+00', '2026-12-31 19:17:14.624325+00', 'forked', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-31 19:17:14.628625+00', '2026-12-31 19:17:14.628626+00', 'forked', NULL, '{"keys": ["bdad57bcd11733dfd517"]}', NULL),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.152123+00', '2026-12-31 19:17:15.152393+00', 'undone', NULL, '{"undone_with": "undone"}', '7b876326fffb8ee4'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.156193+00', '2026-12-31 19:17:15.158353+00', 'undone', NULL, '{"undone_with": "undone"}', '0ae994fcd08f5646'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.165923+00', '2026-12-31 19:17:15.166142+00', 'undo failed', NULL, '{"undone_with": "undo failed"}', '014888fd712ba52f'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.16913+00', '2026-12-31 19:17:15.170421+00', 'undo failed', NULL, '{"undone_with": "undo failed"}', '995da33ed8c62825'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.175265+00', '2026-12-31 19:17:15.175495+00', 'undo pending', NULL, '{"undone_with": "undo pending"}', '5f5621473312fc48'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.177844+00', '2026-12-31 19:17:15.179039+00', 'undo pending', NULL, '{"undone_with": "undo pending"}', '9caf7a1a5c7587fa'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.182011+00', '2026-12-31 19:17:15.182198+00', 'bought', NULL, '{"undone_with": "bought"}', '62bb00cfabdab0b6'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.185087+00', '2026-12-31 19:17:15.186609+00', 'bought', NULL, '{"undone_with": "bought"}', 'cbf9420a6e15bee3'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.190342+00', '2026-12-31 19:17:15.190614+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}', '6fe56a17c90f72fd'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.19333+00', '2026-12-31 19:17:15.194867+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}', '4f642c257f6bd369'),
	(1, 'record', '"begin 1"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.199015+00', '2026-12-31 19:17:15.199106+00', 'ordered 1', NULL, NULL, '4a4a5d41ae4a2151'),
	(1, 'record', '"begin first"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.203459+00', '2026-12-31 19:17:15.203543+00', 'followed', NULL, NULL, 'f0a1b401d8cd59cf'),
	(1, 'record', '"begin old"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.207678+00', '2026-12-31 19:17:15.207769+00', 'replaced', NULL, NULL, '757d7a813dda37e7'),
	(1, 'record', '"begin a 1"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.211693+00', '2026-12-31 19:17:15.211781+00', 'customer a 1', NULL, NULL, 'f00d26d95d45eb06'),
	(1, 'record', '"begin b 1"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.215572+00', '2026-12-31 19:17:15.215654+00', 'customer b 1', NULL, NULL, 'd344a31534875c4d'),
	(1, 'post', '"post within rate"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.241712+00', '2026-12-31 19:17:15.241801+00', 'within rate', NULL, NULL, 'e9445306485cc94b'),
	(1, 'refund', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.247663+00', '2026-12-31 19:17:15.247748+00', '34980095-041d-45ad-bbcc-5311c6641071', NULL, NULL, '4c6eeec8b74f65bd'),
	(2, 'release', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.249002+00', '2026-12-31 19:17:15.249185+00', '34980095-041d-45ad-bbcc-5311c6641071', NULL, NULL, 'e797357bf656aeaf'),
	(1, 'refund', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:15.256039+00', '2026-12-31 19:17:15.256475+00', '4eed575b-5dfd-4576-b5aa-4be9c0fc26e0', NULL, NULL, 'cb4e1f9983afc633'),
	(1, 'record', '"close undone"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.279702+00', '2026-12-31 19:17:15.279772+00', 'fc05ac56-8ea4-4c1c-a306-629434eaccc1', NULL, NULL, '4a50e8a8feda0d28'),
	(1, 'record', '"close undo failed"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.284802+00', '2026-12-31 19:17:15.284874+00', 'dd54afbb-26af-4613-a41a-cf8c899f129d', NULL, NULL, '7e54d405fe49ccd8'),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 0, "is_done": false, "after": null, "last": 10}', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.399846+00', '2026-12-31 19:17:15.407318+00', 'batch failed', NULL, NULL, NULL),
	(1, 'record', '"begin d"', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.350246+00', '2026-12-31 19:17:16.350335+00', 'child d', NULL, NULL, 'ba77282e9c664621'),
	(1, 'record', '"begin e"', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.353142+00', '2026-12-31 19:17:16.353208+00', 'child e', NULL, NULL, 'b7cdbdfed5d14f74'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.387089+00', '2026-12-31 19:17:16.387089+00', 'child b', NULL, NULL, NULL),
	(4, 'record', '"end b"', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.387998+00', '2026-12-31 19:17:16.388079+00', 'child b', NULL, NULL, '3aaf5e16a3aff3a1'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.392271+00', '2026-12-31 19:17:16.392271+00', 'child d', NULL, NULL, NULL),
	(4, 'record', '"end d"', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.393119+00', '2026-12-31 19:17:16.393189+00', 'child d', NULL, NULL, 'd6365de68b2db311'),
	(7, 'durable.result', '"end b"', NULL, 'json', 'child b', 1, '2026-12-31 19:17:16.431834+00', '2026-12-31 19:17:16.431836+00', 'async parent', NULL, NULL, NULL),
	(2, 'increment', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"django_durable/workflows/steps/attempts.py\", line 144, in attempt\n    return self.invoke(self.bind(lender.lend_arguments(self.arguments))), None\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/batches.py\", line 261, in invoke\n    return self.call_atomically(function)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/call.py\", line 255, in call_atomically\n    with running_step(step):\n  File \"django_durable/workflows/runtime/hooks.py\", line 56, in __enter__\n    observer.at_step(self._step, \"before\")\n  File \"django_durable/testing/faults.py\", line 169, in at_step\n    raise fault\nValueError: bad row\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:15.411796+00', '2026-12-31 19:17:15.412516+00', 'batch failed', NULL, NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 2, "last": 5}', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.463419+00', '2026-12-31 19:17:15.470741+00', 'batch paused', NULL, NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 12, "last": null}', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.476021+00', '2026-12-31 19:17:15.481718+00', 'selected', NULL, NULL, NULL),
	(1, 'quote', '"quote first"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.486889+00', '2026-12-31 19:17:15.487117+00', 'async', NULL, NULL, '558cee9e9e773b52'),
	(2, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.490585+00', '2026-12-31 19:17:15.490585+00', 'async', '/branch.1:1', NULL, NULL),
	(6, 'quote', '"quote a"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.492197+00', '2026-12-31 19:17:15.492533+00', 'async', '/branch.1:3', NULL, 'c51ea59607f7ccd0'),
	(1, 'durable.now', '"2026-12-31T19:17:15.496961+00:00"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.49765+00', '2026-12-31 19:17:15.497651+00', 'snoozed', NULL, NULL, NULL),
	(2, 'durable.uuid4', '"ca8d4930-3688-42f6-8ce7-7ca0a76a05ba"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.498539+00', '2026-12-31 19:17:15.49854+00', 'snoozed', NULL, NULL, NULL),
	(3, 'durable.random', '0.20408755346491136', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.49936+00', '2026-12-31 19:17:15.499361+00', 'snoozed', NULL, NULL, NULL),
	(4, 'record', '"2026-12-31 19:17:15.496961+00:00 ca8d4930-3688-42f6-8ce7-7ca0a76a05ba 0.20408755346491136"', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.500208+00', '2026-12-31 19:17:15.500282+00', 'snoozed', NULL, NULL, 'f4ff9b1f59d4bc30'),
	(-5, 'durable.retries', '{"until": 1798748235.500873, "failures": 0, "outages": 0, "step": "poll", "max_attempts": 1, "errors": []}', NULL, 'json', NULL, 0, '2026-12-31 19:17:15.50171+00', '2026-12-31 19:17:15.50171+00', 'snoozed', NULL, NULL, NULL),
	(2, 'durable.recv.timer', '1798748235.509676', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.510301+00', '2026-12-31 19:17:15.510302+00', '01a2cd88-f834-70c0-abad-8f17345acd26', NULL, NULL, NULL),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.587471+00', '2026-12-31 19:17:15.589216+00', 'about Order', NULL, '{"undone_with": "about Order"}', '5caa3347e8b6db9a'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.594275+00', '2026-12-31 19:17:15.59596+00', 'about RushOrder', NULL, '{"undone_with": "about RushOrder"}', '3e0cf95b94ff34f3'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.601925+00', '2026-12-31 19:17:15.603532+00', 'about Place', NULL, '{"undone_with": "about Place"}', 'c63e477fd661e9ab'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.608123+00', '2026-12-31 19:17:15.609601+00', 'about Restaurant', NULL, '{"undone_with": "about Restaurant"}', '2e7d156a2add3f5e'),
	(-1, 'durable.retries', '{"until": 1798747960.0141273, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrNqo7-WAnNmKC-64lH-1d7kNn7-4_-C70FCoPE5pwrefq1fYymSu9m0adSlscOzBtEkkESpQnqN_EvSMjrpdTG2Z1natn8uUjkss5W7H8FdskeBfJEifR61nRxk9SWFfZbTXYtIYNDMgxdPwb3x5_N4-Jz161TI-UOaCbSnVApjROSaTYJiJ5vYGI_J7rr-tMO4Z1CfCGpcyO45eq7Wd3WEFzTF38ii5m_porXwR8ysNBE0CliUfJeKAsQjr8mnpANY2E1BI9llm-vmCix98qqFDv_pIf1-b7nlT86wexo6HFpOQX-OvvDDZ5QX0bHZ2TTvU5_0dwbC_kdewtmvCyz6rp-d76vjnT9EToH7OyuFAoMeOUvuVdAGN3ksvM0GCqmLyE9Y6_0vNKKseY9WkZA8vX8CyNfidK4C1xkbaQ-l4uQiQpgO8EvrELPx8jnSHAtVnLIq08uJvsl6EdxWHaWJb_LFnlAFJCAFv_7H1YAdG1GoUCylin_aycx3unTVRcRRRcATO5D5-DeaxUcPhKAUV-XfhGIh1jgEr-MLPSXXja0Ax1sE_ttrlMO3_CIUJEN2EyAKlPsBIudfMpdYJf8A4Sz3eLurnAv67AonwkP-3CyiIUYFZiG2EDZyGBYxa0qfN5PeqqnAeJN0vnFuUs2CokKpVIWRrLVspd2kfY5-EsC9wOvzUZ195vQOhlMSVWl_ivcNsiz7Ie5ry7A4Y42xrR5bjNDCx3w1tqM-XwD1IGLEutTrn2hU_If5jpfXFrRvUMIOEBDYQ8BkkYBavW2buwE2jzWWmqe8KcCzmpyyFjGwod1b3yT3x68Wuy9qpD70gvB1HEIlNXDWNZy9w2-NF4SziQRidKnf86a72euQ3zWxjzEgCuhgVqWIa-pDiGGAY9rslgPjoYsYxAfYA60KUOUS0sLbNnH7NWYnUW9A2URPCFjuSGa3K_MiAOveBA-LymfogB5PY8L4PwOad6c0e-MTSs1zTOvhs8YdcytmtDULyfhZN-ddJZEqq3mPWemVdeK9dX0-8rYaGXhYegF0__fA==\"}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.670116+00', '2026-12-31 19:17:15.670117+00', 'encrypted', NULL, NULL, NULL),
	(-1, 'durable.retries', '{"until": 1798748034.4687376, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrNqo7DBUFS6oIqbSKLwmoNe7uSDk9kl4myqTQF_NEOOcR0AQMiLIMBMsU43dOJczabXsIOCPXUu9_4ItgwOOgOglPXU9j1CkA3-im9zFlokdEDVvygDXfzpJ7EG0oNjW6LvV6uNWih0bvQaNSGp7NlOLR-g4O77WeZEBYsRl_vATbfFkPLLRzxTKPdxeyFtyAyONRAlZKuQUTJ7lTZXRL57aY0z4urGeiCNPtnSonM5TzeERhXCSQS4ro0ToohhHCfsuZlJmW7IMshtgdQ1z_USUeXP_fWHKUiJtwmJHC3f0qIPy26k9Mo8TLW79pMtoSL0QRREoNLUUHWjFHnNc5n5SyfOxqCsxxH4hAzqJherS_R32gZg1LnbWr3sKpZ1L2ryNplFP8rFAjOCeZndC600uQTgHtYbWpZ1aZo9XtXf4hgXFloRX_E1Y6L5VhTptWF9vCYB6_9q--rT7X-qJP6uQ7ZipAzsw_c_D33RZmQqIBSR2qP6sWOsejXQotRXZJ3Njiol9Nw_lrWOTsBMF-odmgS8-Zx2xjU7mB-p7qHbFHfjGST-IK5XpjL-hv25zkb5Cz05j2s21ug-D4P7FBuoDQxmBia6T6Q6XRTKE60XfIDzZluE3lZwMhHvcN1vC8_1cBqjEA4O-k3WVc5ykdD2kfJvT79GovHsV_K1n7ek1qWLB6nMvemIJbRQWnFdR6sry6v6XCiiNrl3nA3LI7ghV1MROuPYHw9m-I3RoxGMmbgSZaPD1MtdW7atjrA-xq26vGhTIWSARPeoCU5EaQBdezZS-H9BqVIdjJIJ5THudiZo_VmEJ3-QKXvVfT14GD1PDWIY1SBYna_cYEbu5rCy_J8WfcH_XHOtvM31pfvQNansu11SX6efqOYVqWbj-7kfckX-KJHScikA5j-vRWp6VwwSnlukYkAaWi8mUTjLsfAGrMNHZ9hHiilMP9Oe9fO3FH3aLXbYvagUB1STXr2dh0QN5Q6mPbbPK2FCWdo9MaggDOAl7fEnLJf_j8tJmLeD2xqB1Gw-Dobu0N0RavksjLlA==\"}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.676405+00', '2026-12-31 19:17:15.676405+00', 'encrypted row', NULL, NULL, NULL),
	(1, 'subscribe', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.716983+00', '2026-12-31 19:17:15.718867+00', 'member', NULL, '{"undone_with": "member"}', 'cbad6501823af85f'),
	(1, 'erase', '{"$":"tuple","v":[{"erased":0,"kept":{"encrypted row":"holder","encrypted":"holder","ddb688a4-42ec-45d1-9627-a2f49c85268f":"unfinished","member":"needed"},"row_deleted":false,"row_exists":true},["ddb688a4-42ec-45d1-9627-a2f49c85268f","encrypted","encrypted row"]]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:15.902697+00', '2026-12-31 19:17:16.244917+00', '01a2cd88-f9ed-7dd0-91e6-a38a4cfb7d7a', NULL, NULL, '50919f059e1397e5'),
	(2, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.246357+00', '2026-12-31 19:17:16.246357+00', '01a2cd88-f9ed-7dd0-91e6-a38a4cfb7d7a', NULL, NULL, NULL),
	(4, 'durable.wait_first.timer', '1798744696.246932', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.247499+00', '2026-12-31 19:17:16.2475+00', '01a2cd88-f9ed-7dd0-91e6-a38a4cfb7d7a', NULL, NULL, NULL),
	(1, 'durable.enqueue', '"child a"', NULL, 'json', 'child a', 1, '2026-12-31 19:17:16.282433+00', '2026-12-31 19:17:16.282434+00', 'async parent', NULL, '{"keys": ["ffda9803da5197f0bbf3"]}', NULL),
	(2, 'durable.enqueue', '"child b"', NULL, 'json', 'child b', 1, '2026-12-31 19:17:16.285952+00', '2026-12-31 19:17:16.285953+00', 'async parent', NULL, '{"keys": ["c272608ffbe24ac31870"]}', NULL),
	(3, 'durable.enqueue', '"child c"', NULL, 'json', 'child c', 1, '2026-12-31 19:17:16.289286+00', '2026-12-31 19:17:16.289287+00', 'async parent', NULL, '{"keys": ["dd919bed088731fce358"]}', NULL),
	(4, 'durable.enqueue', '"child d"', NULL, 'json', 'child d', 1, '2026-12-31 19:17:16.292906+00', '2026-12-31 19:17:16.292907+00', 'async parent', NULL, '{"keys": ["4c35a3c1c3894f6add06"]}', NULL),
	(5, 'durable.enqueue', '"child e"', NULL, 'json', 'child e', 1, '2026-12-31 19:17:16.296575+00', '2026-12-31 19:17:16.296575+00', 'async parent', NULL, '{"keys": ["fefe186c73654b92c0cd"]}', NULL),
	(1, 'record', '"begin a"', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.340653+00', '2026-12-31 19:17:16.340748+00', 'child a', NULL, NULL, '8bc2c15aedf2073d'),
	(1, 'record', '"begin b"', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.344015+00', '2026-12-31 19:17:16.344089+00', 'child b', NULL, NULL, '9269597501a71857'),
	(1, 'record', '"begin c"', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.347327+00', '2026-12-31 19:17:16.347427+00', 'child c', NULL, NULL, '6cca5e38565c6f6b'),
	(1, 'record', '"write May"', NULL, 'json', NULL, 1, '2026-12-31 19:17:16.461065+00', '2026-12-31 19:17:16.461143+00', 'paused woken', NULL, NULL, '11767841d5fc6c6e'),
	(-536870912, 'durable.asyncio_timer', '{"alias": ":0/__aenter__(0.5).1", "until": 1798744637.0060487, "call": 1, "after": 0, "position": 0}', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.011154+00', '2026-12-31 19:17:17.011154+00', 'timed out step', ':0/__aenter__@time_out+3.1', NULL, NULL),
	(1, 'durable.given_up', '{"call": "step ''search''", "seconds": 0.502}', '{"type":"asyncio.exceptions:CancelledError","bases":["builtins:BaseException"],"whole":{"class":"asyncio.exceptions:CancelledError","args":[{"value":"\"the workflow cancelled step ''search''\""}],"state":{}},"lost":[],"message":"the workflow cancelled step ''search''","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"asyncio.exceptions.CancelledError: the workflow cancelled step ''search''\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:16.511641+00', '2026-12-31 19:17:17.01402+00', 'timed out step', NULL, NULL, NULL),
	(2, 'record', '"fall back"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.016224+00', '2026-12-31 19:17:17.016316+00', 'timed out step', NULL, NULL, '9784af77d467f56f'),
	(2, 'look_up', '"look up"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.024423+00', '2026-12-31 19:17:17.525804+00', 'cancelled step', NULL, NULL, '1d39fe641d39fe64'),
	(1, 'durable.given_up', '{"call": "step ''search''", "seconds": 0.505}', '{"type":"asyncio.exceptions:CancelledError","bases":["builtins:BaseException"],"whole":{"class":"asyncio.exceptions:CancelledError","args":[{"value":"\"the workflow cancelled step ''search''\""}],"state":{}},"lost":[],"message":"the workflow cancelled step ''search''","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"asyncio.exceptions.CancelledError: the workflow cancelled step ''search''\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:17.024647+00', '2026-12-31 19:17:17.529238+00', 'cancelled step', NULL, NULL, NULL),
	(3, 'record', '"give up"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.531259+00', '2026-12-31 19:17:17.531345+00', 'cancelled step', NULL, NULL, 'fb8981718a5dd0e8'),
	(5, 'durable.recv', '"c"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.54044+00', '2026-12-31 19:17:17.54044+00', 'one done', NULL, NULL, NULL),
	(9, 'record', '"invoice c"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.542296+00', '2026-12-31 19:17:17.542364+00', 'one done', NULL, NULL, 'b7508e936d9f8403'),
	(3, 'durable.recv', '"b"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.550726+00', '2026-12-31 19:17:17.550726+00', 'several done', NULL, NULL, NULL),
	(5, 'durable.recv', '"c"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.551919+00', '2026-12-31 19:17:17.551919+00', 'several done', NULL, NULL, NULL),
	(9, 'durable.recv', '"e"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.55293+00', '2026-12-31 19:17:17.55293+00', 'several done', NULL, NULL, NULL),
	(11, 'record', '"receipt 1"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.553669+00', '2026-12-31 19:17:17.553735+00', 'several done', NULL, NULL, '5e6bf97b1ed943d0'),
	(12, 'record', '"receipt 2"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.555062+00', '2026-12-31 19:17:17.555124+00', 'several done', NULL, NULL, '1fc8058dee3e6665'),
	(13, 'record', '"receipt 3"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.556252+00', '2026-12-31 19:17:17.556304+00', 'several done', NULL, NULL, 'a117cd457c84ec1e'),
	(1, 'durable.recv', '"a"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.59204+00', '2026-12-31 19:17:17.59204+00', 'one done', NULL, NULL, NULL),
	(10, 'record', '"invoice a"', NULL, 'json', NULL, 1, '2026-12-31 19:17:17.593636+00', '2026-12-31 19:17:17.593713+00', 'one done', NULL, NULL, '4cc5206873034402'),
	(-536870912, 'durable.asyncio_timer', '{"alias": ":0/__aenter__(0.5).1", "until": 1798744638.1362493, "call": 2, "after": 0, "position": 0}', NULL, 'json', NULL, 1, '2026-12-31 19:17:18.141144+00', '2026-12-31 19:17:18.141145+00', 'timer fired', ':0/__aenter__@sign+3.1', NULL, NULL),
	(1, 'durable.given_up', '{"call": "recv()", "seconds": 0.502}', '{"type":"asyncio.exceptions:CancelledError","bases":["builtins:BaseException"],"whole":{"class":"asyncio.exceptions:CancelledError","args":[{"value":"\"the workflow cancelled recv()\""}],"state":{}},"lost":[],"message":"the workflow cancelled recv()","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"asyncio.exceptions.CancelledError: the workflow cancelled recv()\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:17.640674+00', '2026-12-31 19:17:18.143012+00', 'timer fired', NULL, NULL, NULL),
	(3, 'record', '"expire lease"', NULL, 'json', NULL, 1, '2026-12-31 19:17:18.145456+00', '2026-12-31 19:17:18.145567+00', 'timer fired', NULL, NULL, '50e0808f044a24f6'),
	(-536870912, 'durable.asyncio_timer', '{"alias": ":0/__aenter__(3.6e+03).1", "until": 1798748238.195365, "call": 2, "after": null, "position": 0}', NULL, 'json', NULL, 1, '2026-12-31 19:17:18.199416+00', '2026-12-31 19:17:18.199416+00', 'timer due', ':0/__aenter__@sign+3.1', NULL, NULL),
	(-536870912, 'durable.asyncio_timer', '{"alias": ":0/__aenter__(3.2e+09).1", "until": 4952344638.202806, "call": 2, "after": null, "position": 0}', NULL, 'json', NULL, 1, '2026-12-31 19:17:18.206372+00', '2026-12-31 19:17:18.206372+00', 'timer pending', ':0/__aenter__@sign+3.1', NULL, NULL),
	(1, 'record', '"open savings"', NULL, 'json', NULL, 1, '2026-12-31 19:17:18.210851+00', '2026-12-31 19:17:18.210923+00', 'keyed step', NULL, NULL, '646232432f9e6cfa'),
	(-2, 'durable.retries', '{"until": 1798748165.656267, "failures": 1, "outages": 0, "step": "debit", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"debit savings\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"debit savings\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_repeats.py\\\", line 24, in debit\\n    perform(f\\\"debit {account}\\\")\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: debit savings\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:18.215845+00', '2026-12-31 19:17:18.215845+00', 'keyed step', NULL, NULL, NULL),
	(1, 'durable.send', 'true', NULL, 'json', NULL, 1, '2026-12-31 19:17:18.227446+00', '2026-12-31 19:17:18.227446+00', '01a2cd89-02de-72dd-9f7a-85929b484251', NULL, NULL, NULL),
	(1, 'durable.enqueue_task', '"dispatcher-1"', NULL, 'json', 'dispatcher-1', 1, '2026-12-31 19:17:18.239077+00', '2026-12-31 19:17:18.239078+00', 'dispatcher', NULL, '{"keys": ["dfde921d055f2ff5dfb6"]}', NULL),
	(2, 'durable.enqueue', '"dispatcher-2"', NULL, 'json', 'dispatcher-2', 1, '2026-12-31 19:17:18.250493+00', '2026-12-31 19:17:18.250495+00', 'dispatcher', NULL, '{"keys": ["9639b63a0121a903fa2c"]}', NULL),
	(1, 'durable.recv', '"letter"', NULL, 'json', NULL, 1, '2026-12-31 19:17:18.269513+00', '2026-12-31 19:17:18.269513+00', 'listener', NULL, NULL, NULL),
	(1, 'record', '"begin box"', NULL, 'json', NULL, 1, '2026-12-31 19:17:18.275618+00', '2026-12-31 19:17:18.275691+00', 'dispatcher-2', NULL, NULL, '46a626dbb7a95d6a'),
	(1, 'read_schema', '"acme"', NULL, 'json', NULL, 1, '2026-12-31 19:17:19.359607+00', '2026-12-31 19:17:19.360516+00', 'tenant acme', NULL, NULL, '2e6945af2e6945af');
INSERT INTO public.durable_step_output VALUES
	(1, 'read_schema', '"gone"', NULL, 'json', NULL, 1, '2026-12-31 19:17:19.381093+00', '2026-12-31 19:17:19.381697+00', 'tenant gone', NULL, NULL, '26d8454726d84547'),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''succeeded'']"}', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.11115+00', '2026-12-31 19:17:21.113267+00', 'celery succeeded', NULL, NULL, NULL),
	(1, 'attempt', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{}}', 'json', NULL, 1, '2026-12-31 19:17:21.130721+00', '2026-12-31 19:17:21.134074+00', 'celery failed', NULL, NULL, NULL),
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.172461+00', '2026-12-31 19:17:21.172461+00', 'celery retrying', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''retrying'')","due":1798748241.158371,"delay":0,"next":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":"2026-12-31T20:17:21.158371+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"celery retrying","parent_id":"celery retrying","argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","origin":"gen5417@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.156744+00', '2026-12-31 19:17:21.173697+00', 'celery retrying', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''link 1'']"}', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.179582+00', '2026-12-31 19:17:21.181292+00', '6c0b7273-680a-4550-9a5c-9baa90fd2fd9', NULL, NULL, NULL),
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.195172+00', '2026-12-31 19:17:21.195172+00', '9d4d39a0-277c-4513-8b41-5067ec4a7a00', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''member 1'')","due":1798748241.188218,"delay":0,"next":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"9d4d39a0-277c-4513-8b41-5067ec4a7a00","shadow":null,"eta":"2026-12-31T20:17:21.188218+00:00","expires":null,"group":"f4f2cf14-ae59-4966-85f7-9b2a9670c149","group_index":0,"retries":1,"timelimit":[null,null],"root_id":"9d4d39a0-277c-4513-8b41-5067ec4a7a00","parent_id":"9d4d39a0-277c-4513-8b41-5067ec4a7a00","argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"9d4d39a0-277c-4513-8b41-5067ec4a7a00","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","origin":"gen5417@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","group_id":"f4f2cf14-ae59-4966-85f7-9b2a9670c149"},"subtask_type":null,"immutable":false}}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.187777+00', '2026-12-31 19:17:21.19626+00', '9d4d39a0-277c-4513-8b41-5067ec4a7a00', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''member 2'']"}', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.201182+00', '2026-12-31 19:17:21.202322+00', 'efce5e7e-0cdd-4044-83b3-a7bb479af2c0', NULL, NULL, NULL),
	(1, 'report', 'null', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.234782+00', '2026-12-31 19:17:21.251117+00', '521cf6cc-37c2-4aeb-b5f5-9501f0b74866', NULL, NULL, '6e459cc4731ff9d2'),
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.260939+00', '2026-12-31 19:17:21.260939+00', '6b1515f4-73ed-4864-82dc-c771542af29c', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''link 2'')","due":1798748241.254779,"delay":0,"next":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"6b1515f4-73ed-4864-82dc-c771542af29c","shadow":null,"eta":"2026-12-31T20:17:21.254779+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"6c0b7273-680a-4550-9a5c-9baa90fd2fd9","parent_id":"6c0b7273-680a-4550-9a5c-9baa90fd2fd9","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"6b1515f4-73ed-4864-82dc-c771542af29c","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","origin":"gen5417@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c"},"subtask_type":null,"immutable":false}],"chord":null}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-31 19:17:21.254259+00', '2026-12-31 19:17:21.261892+00', '6b1515f4-73ed-4864-82dc-c771542af29c', NULL, NULL, NULL);
INSERT INTO public.durable_stream_entry VALUES
	('log', 0, 2, '"step"', 'json', false, '2026-12-31 19:17:14.267319+00', 'step'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-31 19:17:14.458231+00', 'parked'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-31 19:17:14.611966+00', 'nothing'),
	('log', 0, 2, '"time"', 'json', false, '2026-12-31 19:17:14.641666+00', 'time'),
	('log', 0, 2, '"message"', 'json', false, '2026-12-31 19:17:14.658602+00', 'message'),
	('log', 0, 2, '"timeout"', 'json', false, '2026-12-31 19:17:14.672092+00', 'timeout'),
	('log', 0, 2, '"children"', 'json', false, '2026-12-31 19:17:14.685919+00', 'children'),
	('log', 0, 2, '"event"', 'json', false, '2026-12-31 19:17:14.701648+00', 'event'),
	('log', 0, 2, '"retry"', 'json', false, '2026-12-31 19:17:14.716374+00', 'retry'),
	('log', 1, 11, NULL, 'json', true, '2026-12-31 19:17:14.815417+00', 'nothing'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-31 19:17:14.611966+00', 'forked'),
	('durable.selection:01a2cd88-f828-76fb-9567-7091db9e024c', 0, 0, '[11, 12, 13, 14, 15]', 'json', false, '2026-12-31 19:17:15.434909+00', 'selected'),
	('durable.selection:01a2cd88-f898-77e7-bed5-e6e97cfa82c3', 0, 0, '[16, 17, 18, 19, 20]', 'json', false, '2026-12-31 19:17:15.546325+00', 'selected later');
INSERT INTO public.durable_turn VALUES
	('ordered 1', 'limit account', 'current', 43, NULL),
	('followed', 'deduplication shopfollowed', 'current', 49, NULL),
	('ordered 2', 'limit account', 'waiting', 45, NULL),
	('ordered 3', 'limit account', 'waiting', 47, NULL),
	('01a2cd88-f832-73ee-9033-7018ae0a531b', 'deduplication shopa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc', 'current', 77, NULL),
	('01a2cd88-f834-70c0-abad-8f17345acd26', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'current', 79, NULL),
	('replacement', 'deduplication shopreplaced', 'current', 85, NULL),
	('01a2cd88-f886-7483-9e23-d230e36ddac5', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'waiting', 81, NULL),
	('follower', 'deduplication shopfollowed', 'waiting', 83, NULL),
	('ba962ff1-e047-4463-ad4b-d95a120bf663', 'run ba962ff1-e047-4463-ad4b-d95a120bf663', 'current', 88, NULL),
	('2b450721-2b0f-46bb-b778-2ebd935426f7', 'run ba962ff1-e047-4463-ad4b-d95a120bf663', 'waiting', -4611686018427387814, NULL);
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
	(15, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'f5cba1ebc90c3a026745', 'gAAAAABrNqo7flczyWWaOT2dhDUNDqyq9MbZuV7ryl9lcG0B2aCqfkTD9L2_4iiFOgdkOdp0rYnahTixYg7AN7qwzKG6JEbO7YzEUMkC7mx_pCMXL3IYP8flo3ipeZSBrZyHWSpfFzMT', 'stored', 'encrypted', 'encrypted-1-97488fba'),
	(16, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'bb6cf5b31226da888a0d', 'gAAAAABrNqo79s-ZoTZZIS2MiXFbnWBIJOThGZ78dze4ACFBKH6g2exDE4s3ArCp7RCgLkhfWXus66TxMBiuaqbZNHbbMIQ9iI2eP96H4NfvemT9yyIGwphleGmrBv89A_oN8-pxTzh6ScIYUkRX3p7QhsRU0BPsUcNObfjJta2Ui36xa1WxcWDGANyML9LqR-xkvRy77-jL', 'stored', 'encrypted row', 'encrypted row-1-97488fba'),
	(17, 1, 'subscribe', 'tests.releases.stored_erasure:unsubscribe', '00b62a0ab6347d651232', '{"args":[{"$":"model.lazy","v":["testapp.Customer",{"$":"uuid","v":"00000000-0000-0000-0000-000000000002"},"default"]}],"kwargs":{}}', 'json', 'member', 'member-1-f40fd562');
INSERT INTO public.durable_workflow_status VALUES
	('sched-often-2026-12-31T19:17:05Z', 'stored.report', 'SUCCESS', 'default', 7, DEFAULT, 1, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:05.057678+00', '2026-12-31 19:17:05.114005+00', NULL, NULL, '2026-12-31 19:17:05.10218+00', '2026-12-31 19:17:05.114005+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', '{"$":"tuple","v":[{"$":"decimal","v":"1.10"},{"$":"datetime","v":"2026-12-31T19:17:05+00:00"}]}', NULL, 'json', NULL, NULL, 'often', '{}', '{"occurrence": "2026-12-31T19:17:05Z"}', false, NULL, NULL, NULL, NULL, 'a1103cd4-dd7f-49ba-a417-c196d9ca49d8', NULL, NULL, NULL, NULL, NULL),
	('celery held', 'stored.remind', 'ENQUEUED', 'celery-payments', 0, DEFAULT, 2, 2, 2, '801', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:06.405712+00', '2026-12-31 19:17:06.405712+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["held"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.remind","id":"celery held","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery held","parent_id":null,"argsrepr":"[''held'']","kwargsrepr":"{}","origin":"gen5327@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery held","reply_to":"ae8ead57-2d7e-39c5-9a69-eef1783f30c7","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-payments"},"priority":0},"queue":"celery-payments","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery cut off', 'stored.transfer', 'PENDING', 'celery-payments', 0, DEFAULT, 3, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, 'dd1ff58d-f47e-bd25-3a19-fb9511e195d5', 2, '2026-12-31 19:17:06.412255+00', '2026-12-31 19:17:06.721844+00', NULL, NULL, '2026-12-31 19:17:06.721845+00', NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["cut off"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.transfer","id":"celery cut off","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery cut off","parent_id":null,"argsrepr":"[''cut off'']","kwargsrepr":"{}","origin":"gen5327@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery cut off","reply_to":"ae8ead57-2d7e-39c5-9a69-eef1783f30c7","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-payments"},"priority":0},"queue":"celery-payments","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "begun": "celery cut off/0/1", "min_format": 6, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, '4e787854-71b1-4689-ae5e-6bbe51d9aa8f', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery not begun', 'stored.transfer', 'DELAYED', 'celery-payments', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:06.767179+00', '2026-12-31 19:17:06.767179+00', '2026-12-31 19:18:06.753109+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["not begun"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.transfer","id":"celery not begun","shadow":null,"eta":"2026-12-31T19:18:06.753109+00:00","expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery cut off","parent_id":"celery cut off","argsrepr":"[''not begun'']","kwargsrepr":"{}","origin":"gen5327@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery not begun","reply_to":"be2deebf-5e39-3275-9b2b-e1c88bb3443c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-payments"},"priority":0},"queue":"celery-payments","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{"sent_by": "celery cut off-1-c7ce66d0"}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('values', 'stored.keeps', 'SUCCESS', 'default', 5, DEFAULT, 19, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.572169+00', '2026-12-31 19:17:14.606796+00', NULL, NULL, '2026-12-31 19:17:14.597522+00', '2026-12-31 19:17:14.606796+00', NULL, NULL, NULL, NULL, '{"args":[{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model","v":["durable.Queue","default","default"]}}],"kwargs":{}}', '{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model.lazy","v":["durable.Queue","default","default"]}}', NULL, 'json', NULL, NULL, NULL, '{"tenant": "blue"}', '{}', false, NULL, NULL, NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('nothing-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 21, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.626794+00', '2026-12-31 19:17:14.780254+00', NULL, NULL, '2026-12-31 19:17:14.771894+00', '2026-12-31 19:17:14.780254+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'nothing', NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('time-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 22, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.652761+00', '2026-12-31 19:17:14.782334+00', NULL, NULL, '2026-12-31 19:17:14.77219+00', '2026-12-31 19:17:14.782334+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'time', NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('retry', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 16, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 16, '2026-12-31 19:17:14.56663+00', '2026-12-31 19:17:14.868948+00', NULL, NULL, '2026-12-31 19:17:14.805756+00', NULL, NULL, NULL, '2026-12-31 20:13:30.400848+00', NULL, '{"args":["retry"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('celery redelivered', 'stored.survive', 'ENQUEUED', 'celery-redelivery', 0, DEFAULT, 6, 6, 6, '836', NULL, NULL, NULL, DEFAULT, NULL, NULL, 2, 1, 0, NULL, NULL, '2026-12-31 19:17:08.061129+00', '2026-12-31 19:17:12.690589+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen5343@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"b48e8a26-f919-3d4d-be13-f7e16571073c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"billiard.exceptions:WorkerLostError","bases":["builtins:Exception"],"whole":{"class":"billiard.exceptions:WorkerLostError","args":[{"value":"\"The task''s process exited unexpectedly with exit code -9.\""}],"state":{}},"lost":[],"message":"The task''s process exited unexpectedly with exit code -9.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}", "ended_at": "2026-12-31T19:17:09.575295+00:00", "executor": "ab623069-9956-4e14-af8c-6bedce66a636", "started_at": "2026-12-31T19:17:08.410402+00:00"}, {"error": "{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}", "ended_at": "2026-12-31T19:17:10.689103+00:00", "executor": "ab623069-9956-4e14-af8c-6bedce66a636", "started_at": "2026-12-31T19:17:10.589089+00:00"}]', 'ab623069-9956-4e14-af8c-6bedce66a636', NULL, NULL, NULL, NULL, '2026-12-31 19:17:12.685678+00'),
	('step-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 8, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.323377+00', '2026-12-31 19:17:14.344513+00', NULL, NULL, '2026-12-31 19:17:14.336702+00', '2026-12-31 19:17:14.344514+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'step', NULL, NULL, '07de012b-25d9-4e85-b339-6ae855c1cd8e', NULL, NULL, NULL, NULL, NULL),
	('step', 'stored.everything', 'PENDING', 'default', 0, DEFAULT, 7, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, 'd27f83a8-64a2-a3e3-7e1c-2413adba7954', 5, '2026-12-31 19:17:12.825676+00', '2026-12-31 19:17:14.349056+00', NULL, NULL, '2026-12-31 19:17:14.349056+00', NULL, NULL, NULL, NULL, NULL, '{"args":["step"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, '07de012b-25d9-4e85-b339-6ae855c1cd8e', NULL, NULL, NULL, '07de012b-25d9-4e85-b339-6ae855c1cd8e', NULL, NULL, NULL, NULL, NULL),
	('parked', 'stored.everything', 'MAX_RECOVERY_ATTEMPTS_EXCEEDED', 'default', 0, DEFAULT, 9, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 3, NULL, NULL, '2026-12-31 19:17:14.384215+00', '2026-12-31 19:17:14.525365+00', NULL, NULL, '2026-12-31 19:17:14.5217+00', '2026-12-31 19:17:14.525365+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowParked","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowParked","args":[{"value":"\"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\""}],"state":{"workflow_id":{"value":"\"parked\""}}},"lost":[],"message":"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowParked: run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '4026df6c-936d-4e1e-a8ba-d1ec0bb0d019', NULL, NULL, NULL, '[{"at": "2026-12-31T19:17:14.469802+00:00", "event": "recover", "worker": "released:5275", "started_at": "2026-12-31T19:17:14.444617+00:00", "heartbeat_at": "2026-12-31T19:17:14.3887+00:00"}, {"at": "2026-12-31T19:17:14.506967+00:00", "event": "recover", "worker": "released:5275", "started_at": "2026-12-31T19:17:14.495666+00:00", "heartbeat_at": "2026-12-31T19:17:14.3887+00:00"}]', NULL),
	('limited 1', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 20, NULL, NULL, NULL, NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.573379+00', '2026-12-31 19:17:14.778309+00', NULL, NULL, '2026-12-31 19:17:14.772298+00', '2026-12-31 19:17:14.778309+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('time', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 11, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 11, '2026-12-31 19:17:14.559068+00', '2026-12-31 19:17:14.823797+00', NULL, NULL, '2026-12-31 19:17:14.806162+00', NULL, NULL, NULL, '2026-12-31 20:17:14.821503+00', NULL, '{"args":["time"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('message', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 12, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 12, '2026-12-31 19:17:14.560819+00', '2026-12-31 19:17:14.829061+00', NULL, NULL, '2026-12-31 19:17:14.806183+00', NULL, NULL, NULL, NULL, 'message go', '{"args":["message"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('timeout', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 13, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 13, '2026-12-31 19:17:14.562432+00', '2026-12-31 19:17:14.838031+00', NULL, NULL, '2026-12-31 19:17:14.806206+00', NULL, NULL, NULL, '2026-12-31 20:17:14.835678+00', 'message never', '{"args":["timeout"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('children', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 14, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 14, '2026-12-31 19:17:14.56399+00', '2026-12-31 19:17:14.911976+00', NULL, NULL, '2026-12-31 19:17:14.905534+00', NULL, NULL, NULL, NULL, 'run child', '{"args":["children"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('branches', 'stored.branches', 'WAITING', 'default', 0, DEFAULT, 17, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 17, '2026-12-31 19:17:14.567815+00', '2026-12-31 19:17:14.967676+00', NULL, NULL, '2026-12-31 19:17:14.951215+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '349bfaeb-b90c-456b-955e-176652c926b0', NULL, NULL, NULL, NULL, NULL),
	('nothing', 'stored.everything', 'SUCCESS', 'default', 0, DEFAULT, 10, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.557178+00', '2026-12-31 19:17:14.817471+00', NULL, NULL, '2026-12-31 19:17:14.806125+00', '2026-12-31 19:17:14.817471+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', '["plain","atomic","retried",404,true,"child",null,"last"]', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, '[{"at": "2026-12-31T19:17:15.077676+00:00", "run": "forked", "step": 9, "event": "fork"}]', NULL),
	('timed out step', 'stored.time_out', 'WAITING', 'races', 0, DEFAULT, 111, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 74, '2026-12-31 19:17:16.48472+00', '2026-12-31 19:17:17.019463+00', NULL, NULL, '2026-12-31 19:17:16.503453+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 7}', false, NULL, NULL, NULL, NULL, 'fe2c21aa-6576-4454-9a6d-6fc681529197', NULL, NULL, NULL, NULL, NULL),
	('cancelled step', 'stored.cancel_step', 'WAITING', 'races', 0, DEFAULT, 112, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 71, '2026-12-31 19:17:16.485748+00', '2026-12-31 19:17:17.534545+00', NULL, NULL, '2026-12-31 19:17:16.503152+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'fe2c21aa-6576-4454-9a6d-6fc681529197', NULL, NULL, NULL, NULL, NULL),
	('several done', 'stored.tally', 'WAITING', 'races', 0, DEFAULT, 114, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 73, '2026-12-31 19:17:16.487699+00', '2026-12-31 19:17:17.558351+00', NULL, NULL, '2026-12-31 19:17:16.503432+00', NULL, NULL, NULL, NULL, 'any', '{"args":[["a","b","c","d","e"]],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"message a","message d"}', NULL, 'fe2c21aa-6576-4454-9a6d-6fc681529197', NULL, NULL, NULL, NULL, NULL),
	('one done', 'stored.invoice', 'WAITING', 'races', 0, DEFAULT, 113, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 72, '2026-12-31 19:17:16.486758+00', '2026-12-31 19:17:17.596219+00', NULL, NULL, '2026-12-31 19:17:17.584456+00', NULL, NULL, NULL, NULL, 'any', '{"args":[["a","b","c","d"]],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"message b","message d"}', NULL, '9566f3f8-2c70-4fb3-9f97-84cb098310b1', NULL, NULL, NULL, NULL, NULL),
	('timer fired', 'stored.sign', 'WAITING', 'repeats', 0, DEFAULT, 115, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 75, '2026-12-31 19:17:17.618668+00', '2026-12-31 19:17:18.148593+00', NULL, NULL, '2026-12-31 19:17:17.632966+00', NULL, NULL, NULL, NULL, 'message archive', '{"args":["lease",0.5],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 7}', false, NULL, NULL, NULL, NULL, '7adde7a8-60a4-447d-ad77-9f15bf10a51e', NULL, NULL, NULL, NULL, NULL),
	('fails', 'stored.fails', 'ERROR', 'default', 0, DEFAULT, 18, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-31 19:17:14.569064+00', '2026-12-31 19:17:14.750663+00', NULL, NULL, '2026-12-31 19:17:14.597506+00', '2026-12-31 19:17:14.750663+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 149, in fails\n    declines(\"final\")\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('message-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 23, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.666801+00', '2026-12-31 19:17:14.784349+00', NULL, NULL, '2026-12-31 19:17:14.772233+00', '2026-12-31 19:17:14.784349+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'message', NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('timeout-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 24, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.679886+00', '2026-12-31 19:17:14.786012+00', NULL, NULL, '2026-12-31 19:17:14.77226+00', '2026-12-31 19:17:14.786012+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'timeout', NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('children-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 25, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.695197+00', '2026-12-31 19:17:14.787544+00', NULL, NULL, '2026-12-31 19:17:14.772279+00', '2026-12-31 19:17:14.787544+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('event-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 26, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.710244+00', '2026-12-31 19:17:14.789126+00', NULL, NULL, '2026-12-31 19:17:14.772413+00', '2026-12-31 19:17:14.789126+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'event', NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('retry-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 27, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.725492+00', '2026-12-31 19:17:14.790611+00', NULL, NULL, '2026-12-31 19:17:14.772438+00', '2026-12-31 19:17:14.790611+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'retry', NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('01a2cd88-f671-7337-a679-826eb75fcf09', 'tests.releases.stored_schedules.confirm', 'SUCCESS', 'default', 0, DEFAULT, 30, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 1, NULL, NULL, '2026-12-31 19:17:14.993579+00', '2026-12-31 19:17:15.042954+00', NULL, NULL, '2026-12-31 19:17:15.020935+00', '2026-12-31 19:17:15.042954+00', NULL, NULL, NULL, NULL, '{"args":["ended"],"kwargs":{}}', '["ended","yes"]', NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "1e4e6fcb4815ddb8e66f16e55f510a8233826cf19408bfb60b3bfb41d91c8610"}', false, NULL, NULL, NULL, NULL, 'bdf52ae3-d2c5-47e3-8dc8-7fa5fd2890aa', NULL, NULL, NULL, NULL, NULL),
	('event', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 15, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 15, '2026-12-31 19:17:14.565491+00', '2026-12-31 19:17:14.861817+00', NULL, NULL, '2026-12-31 19:17:14.806241+00', NULL, NULL, NULL, NULL, 'any', '{"args":["event"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"event child word","run child"}', NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('child', 'stored.hears', 'WAITING', 'default', 0, DEFAULT, 28, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 29, '2026-12-31 19:17:14.845749+00', '2026-12-31 19:17:14.888315+00', NULL, NULL, '2026-12-31 19:17:14.884952+00', NULL, NULL, NULL, NULL, 'message go', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', 10, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('children-11', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 29, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:14.848369+00', '2026-12-31 19:17:14.890491+00', NULL, NULL, '2026-12-31 19:17:14.884697+00', '2026-12-31 19:17:14.890492+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', 11, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '990e0550-d0e7-4ccd-912c-19ebd3a0df50', NULL, NULL, NULL, NULL, NULL),
	('01a2cd88-f679-76cc-8864-648e0f6e809f', 'tests.releases.stored_schedules.confirm', 'WAITING', 'default', 0, DEFAULT, 31, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["waiting"], {}]', NULL, 0, 2, 0, NULL, 31, '2026-12-31 19:17:15.001645+00', '2026-12-31 19:17:15.046771+00', NULL, NULL, '2026-12-31 19:17:15.021173+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "d7984b5ae65fde173d422c26ec18667ee4d2827b3cceb376da1e24bd37965d5e"}', false, NULL, NULL, NULL, NULL, 'bdf52ae3-d2c5-47e3-8dc8-7fa5fd2890aa', NULL, NULL, NULL, NULL, NULL),
	('01a2cd88-f6b9-7b63-86e0-a4454d4453af', 'tests.releases.stored_schedules.confirm', 'ENQUEUED', 'default', 3, DEFAULT, 32, 32, 32, '1078', NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["ready"], {}]', NULL, 0, 2, 0, NULL, NULL, '2026-12-31 19:17:15.065938+00', '2026-12-31 19:17:15.065938+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["ready"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "5730340ca9453d957857e3961f3dfe24234169c618a2edcec4292ca48deaf0f9"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('forked', 'stored.everything', 'ENQUEUED', 'default', 0, DEFAULT, 33, 33, 33, '1080', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.073301+00', '2026-12-31 19:17:15.073301+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, NULL, 'json', NULL, 'nothing', NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('cancelled', 'stored.keeps', 'CANCELLED', 'default', 0, DEFAULT, 34, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.079103+00', '2026-12-31 19:17:15.084309+00', NULL, NULL, NULL, '2026-12-31 19:17:15.084309+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''cancelled'' was cancelled: not needed\""}],"state":{"workflow_id":{"value":"\"cancelled\""},"reason":{"value":"\"not needed\""}}},"lost":[],"message":"run ''cancelled'' was cancelled: not needed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''cancelled'' was cancelled: not needed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cd88-f6d1-7e5a-b49e-39540479ff6d', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["stored.keeps", "key"]', NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.09018+00', '2026-12-31 19:17:15.09018+00', '2126-12-07 19:17:15.09018+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"bounces": true}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('delayed', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'held', NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.092883+00', '2026-12-31 19:17:15.092883+00', '2126-12-07 19:17:15.092883+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('closed', 'stored.keeps', 'ENQUEUED', 'closed', 0, DEFAULT, 35, 35, 35, '1090', NULL, 'p', NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.094183+00', '2026-12-31 19:17:15.094183+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 2', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 36, 36, 36, '1092', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.095299+00', '2026-12-31 19:17:15.095299+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 3', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 37, 37, 37, '1094', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.09634+00', '2026-12-31 19:17:15.09634+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('timer due', 'stored.sign', 'WAITING', 'repeats', 0, DEFAULT, 116, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 76, '2026-12-31 19:17:18.168245+00', '2026-12-31 19:17:18.200677+00', NULL, NULL, '2026-12-31 19:17:18.193119+00', NULL, NULL, NULL, '2026-12-31 20:17:18.195365+00', 'message buyer', '{"args":["loan",3600.0],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 7}', false, NULL, NULL, NULL, NULL, '712b823f-0b34-4fd5-9b8a-78296c2b9f8b', NULL, NULL, NULL, NULL, NULL),
	('timer pending', 'stored.sign', 'WAITING', 'repeats', 0, DEFAULT, 117, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 77, '2026-12-31 19:17:18.16971+00', '2026-12-31 19:17:18.207813+00', NULL, NULL, '2026-12-31 19:17:18.193455+00', NULL, NULL, NULL, '2126-12-07 19:17:18.202806+00', 'message buyer', '{"args":["sale",3153600000.0],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 7}', false, NULL, NULL, NULL, NULL, '712b823f-0b34-4fd5-9b8a-78296c2b9f8b', NULL, NULL, NULL, NULL, NULL),
	('keyed step', 'stored.settle', 'WAITING', 'repeats', 0, DEFAULT, 118, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 78, '2026-12-31 19:17:18.171012+00', '2026-12-31 19:17:18.217405+00', NULL, NULL, '2026-12-31 19:17:18.193493+00', NULL, NULL, NULL, '2026-12-31 20:16:05.656267+00', NULL, '{"args":["savings"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '712b823f-0b34-4fd5-9b8a-78296c2b9f8b', NULL, NULL, NULL, NULL, NULL),
	('dispatcher', 'stored.dispatch', 'WAITING', 'repeats', 0, DEFAULT, 121, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 81, '2026-12-31 19:17:18.175898+00', '2026-12-31 19:17:18.252967+00', NULL, NULL, '2026-12-31 19:17:18.193581+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["box"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '712b823f-0b34-4fd5-9b8a-78296c2b9f8b', NULL, NULL, NULL, NULL, NULL),
	('listener', 'stored.listen', 'WAITING', 'repeats', 0, DEFAULT, 119, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 79, '2026-12-31 19:17:18.172464+00', '2026-12-31 19:17:18.271046+00', NULL, NULL, '2026-12-31 19:17:18.264789+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '712b823f-0b34-4fd5-9b8a-78296c2b9f8b', NULL, NULL, NULL, NULL, NULL),
	('ordered 2', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 45, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.110205+00', '2026-12-31 19:17:15.110205+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 3', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 47, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.111078+00', '2026-12-31 19:17:15.111078+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('customer a 2', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 54, 54, 54, '1123', NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.126397+00', '2026-12-31 19:17:15.126397+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["a 2"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('held run', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 56, 56, 56, '1127', NULL, NULL, 'held', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.128573+00', '2026-12-31 19:17:15.128573+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undone', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 38, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-31 19:17:15.102782+00', '2026-12-31 19:17:15.160094+00', NULL, NULL, '2026-12-31 19:17:15.148272+00', '2026-12-31 19:17:15.160094+00', NULL, NULL, NULL, NULL, '{"args":["undone"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undone\""}],"state":{}},"lost":[],"message":"undone","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undone\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undone", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["34980095-041d-45ad-bbcc-5311c6641071", "fc05ac56-8ea4-4c1c-a306-629434eaccc1"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('bought', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 41, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 35, '2026-12-31 19:17:15.106315+00', '2026-12-31 19:17:15.188231+00', NULL, NULL, '2026-12-31 19:17:15.149877+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["bought"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "bought", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('cancelled later', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 42, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 36, '2026-12-31 19:17:15.10738+00', '2026-12-31 19:17:15.19655+00', NULL, NULL, '2026-12-31 19:17:15.149955+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["cancelled later"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "cancelled later", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('ordered 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 43, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 40, '2026-12-31 19:17:15.108551+00', '2026-12-31 19:17:15.200907+00', NULL, NULL, '2026-12-31 19:17:15.150251+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, '2026-12-31 19:17:15.138989+00'),
	('followed', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 49, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 39, '2026-12-31 19:17:15.112101+00', '2026-12-31 19:17:15.205329+00', NULL, NULL, '2026-12-31 19:17:15.150082+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["first"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, '2026-12-31 19:17:15.138989+00'),
	('customer a 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 53, NULL, NULL, NULL, NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 37, '2026-12-31 19:17:15.125242+00', '2026-12-31 19:17:15.213486+00', NULL, NULL, '2026-12-31 19:17:15.150031+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('customer b 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 55, NULL, NULL, NULL, NULL, NULL, 'customer:b', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 38, '2026-12-31 19:17:15.127498+00', '2026-12-31 19:17:15.217283+00', NULL, NULL, '2026-12-31 19:17:15.150061+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["b 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('within rate', 'stored.announce', 'SUCCESS', 'shop', 0, DEFAULT, 57, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:15.129671+00', '2026-12-31 19:17:15.24318+00', NULL, NULL, '2026-12-31 19:17:15.233259+00', '2026-12-31 19:17:15.24318+00', NULL, NULL, NULL, NULL, '{"args":["within rate","mail"],"kwargs":{}}', '"post within rate"', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('34980095-041d-45ad-bbcc-5311c6641071', 'django_durable.undo', 'SUCCESS', 'shop', 0, DEFAULT, 58, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:15.159617+00', '2026-12-31 19:17:15.250871+00', NULL, NULL, '2026-12-31 19:17:15.233532+00', '2026-12-31 19:17:15.250871+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 34980095-041d-45ad-bbcc-5311c6641071", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('fc05ac56-8ea4-4c1c-a306-629434eaccc1', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 60, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:15.159617+00', '2026-12-31 19:17:15.280972+00', NULL, NULL, '2026-12-31 19:17:15.275378+00', '2026-12-31 19:17:15.280972+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undone"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 34980095-041d-45ad-bbcc-5311c6641071", "after": "34980095-041d-45ad-bbcc-5311c6641071", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, '2026-12-31 19:17:15.268008+00'),
	('replaced', 'stored.hold_turn', 'CANCELLED', 'shop', 0, DEFAULT, 51, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.113275+00', '2026-12-31 19:17:15.533977+00', NULL, NULL, '2026-12-31 19:17:15.150394+00', '2026-12-31 19:17:15.533977+00', NULL, NULL, NULL, NULL, '{"args":["old"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"the run was cancelled: replaced by run replacement\""}],"state":{"workflow_id":{"value":"\"\""},"reason":{"value":"\"replaced by run replacement\""}}},"lost":[],"message":"the run was cancelled: replaced by run replacement","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: the run was cancelled: replaced by run replacement\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, '{"message "}', NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, '2026-12-31 19:17:15.138989+00'),
	('undo failed', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 39, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-31 19:17:15.104041+00', '2026-12-31 19:17:15.172055+00', NULL, NULL, '2026-12-31 19:17:15.14964+00', '2026-12-31 19:17:15.172055+00', NULL, NULL, NULL, NULL, '{"args":["undo failed"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undo failed\""}],"state":{}},"lost":[],"message":"undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undo failed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo failed", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["4eed575b-5dfd-4576-b5aa-4be9c0fc26e0", "dd54afbb-26af-4613-a41a-cf8c899f129d"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('4eed575b-5dfd-4576-b5aa-4be9c0fc26e0', 'django_durable.undo', 'ERROR', 'shop', 0, DEFAULT, 62, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-31 19:17:15.171551+00', '2026-12-31 19:17:15.259009+00', NULL, NULL, '2026-12-31 19:17:15.23373+00', '2026-12-31 19:17:15.259009+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{"origin":{"steps":[1],"then":1}}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "run 4eed575b-5dfd-4576-b5aa-4be9c0fc26e0", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('dd54afbb-26af-4613-a41a-cf8c899f129d', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 64, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:15.171551+00', '2026-12-31 19:17:15.28608+00', NULL, NULL, '2026-12-31 19:17:15.275747+00', '2026-12-31 19:17:15.28608+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undo failed"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 4eed575b-5dfd-4576-b5aa-4be9c0fc26e0", "after": "4eed575b-5dfd-4576-b5aa-4be9c0fc26e0", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, '2026-12-31 19:17:15.268008+00'),
	('over rate', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 70, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 47, '2026-12-31 19:17:15.300101+00', '2026-12-31 19:17:15.323694+00', NULL, NULL, '2026-12-31 19:17:15.313129+00', NULL, NULL, NULL, '2126-12-07 19:17:15.240742+00', NULL, '{"args":["over rate","mail"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '578d31b4-7867-4e13-9133-21ae68d9503c', NULL, NULL, NULL, NULL, NULL),
	('held step', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 71, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 48, '2026-12-31 19:17:15.337716+00', '2026-12-31 19:17:15.356472+00', NULL, NULL, '2026-12-31 19:17:15.349584+00', NULL, NULL, NULL, '2126-12-07 19:17:15.124633+00', NULL, '{"args":["held step","held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'fbc8d600-e1eb-4478-92a8-ae01829daecd', NULL, NULL, NULL, NULL, NULL),
	('01a2cd88-f834-70c0-abad-8f17345acd26', 'tests.releases.stored_features.export', 'WAITING', 'shop', 0, DEFAULT, 79, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 0, NULL, 55, '2026-12-31 19:17:15.444292+00', '2026-12-31 19:17:15.512731+00', NULL, NULL, '2026-12-31 19:17:15.459891+00', NULL, NULL, NULL, '2026-12-31 20:17:15.509676+00', 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, 'ae40d8b1-b3eb-40c1-93e5-ba5d99e030f4', NULL, NULL, NULL, NULL, '2026-12-31 19:17:15.451803+00'),
	('01a2cd88-f886-7483-9e23-d230e36ddac5', 'tests.releases.stored_features.export', 'DELAYED', 'shop', 0, DEFAULT, 81, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', NULL, 0, 2, 0, NULL, NULL, '2026-12-31 19:17:15.526537+00', '2026-12-31 19:17:15.526537+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('follower', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 83, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'followed', NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.528262+00', '2026-12-31 19:17:15.528262+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["second"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('batch failed', 'stored.count_rows', 'ERROR', 'shop', 0, DEFAULT, 72, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-31 19:17:15.376324+00', '2026-12-31 19:17:15.415176+00', NULL, NULL, '2026-12-31 19:17:15.390282+00', '2026-12-31 19:17:15.415176+00', NULL, NULL, NULL, NULL, '{"args":["failed"],"kwargs":{}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 100, in count_rows\n    return in_batches(Ledger.objects.filter(step=group), increment, size=2, pause=HOUR)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\nValueError: bad row\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '8f582c4a-fbf4-4e16-85d7-dd1b79cf25fc', NULL, NULL, NULL, NULL, NULL),
	('batch paused', 'stored.count_rows', 'WAITING', 'shop', 0, DEFAULT, 73, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 50, '2026-12-31 19:17:15.430917+00', '2026-12-31 19:17:15.472981+00', NULL, NULL, '2026-12-31 19:17:15.459268+00', NULL, NULL, NULL, '2026-12-31 20:17:15.471337+00', NULL, '{"args":["paused"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'ae40d8b1-b3eb-40c1-93e5-ba5d99e030f4', NULL, NULL, NULL, NULL, NULL),
	('selected', 'stored.count_selection', 'WAITING', 'shop', 0, DEFAULT, 74, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 51, '2026-12-31 19:17:15.435607+00', '2026-12-31 19:17:15.48367+00', NULL, NULL, '2026-12-31 19:17:15.459528+00', NULL, NULL, NULL, '2026-12-31 20:17:15.482319+00', NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2cd88-f828-76fb-9567-7091db9e024c","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'ae40d8b1-b3eb-40c1-93e5-ba5d99e030f4', NULL, NULL, NULL, NULL, NULL),
	('async', 'stored.compare', 'WAITING', 'shop', 0, DEFAULT, 75, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 52, '2026-12-31 19:17:15.438621+00', '2026-12-31 19:17:15.49491+00', NULL, NULL, '2026-12-31 19:17:15.45968+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'ae40d8b1-b3eb-40c1-93e5-ba5d99e030f4', NULL, NULL, NULL, NULL, NULL),
	('snoozed', 'stored.watch', 'WAITING', 'shop', 0, DEFAULT, 76, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 53, '2026-12-31 19:17:15.441124+00', '2026-12-31 19:17:15.502874+00', NULL, NULL, '2026-12-31 19:17:15.459709+00', NULL, NULL, NULL, '2026-12-31 20:17:15.500873+00', NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'ae40d8b1-b3eb-40c1-93e5-ba5d99e030f4', NULL, NULL, NULL, NULL, NULL),
	('ba962ff1-e047-4463-ad4b-d95a120bf663', 'django_durable.undo', 'ENQUEUED', 'shop', 0, DEFAULT, 88, 88, 88, '1257', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.539554+00', '2026-12-31 19:17:15.539554+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run ba962ff1-e047-4463-ad4b-d95a120bf663", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('2b450721-2b0f-46bb-b778-2ebd935426f7', 'stored.close', 'DELAYED', 'shop', 0, DEFAULT, 90, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.539554+00', '2026-12-31 19:17:15.539554+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run ba962ff1-e047-4463-ad4b-d95a120bf663", "after": "ba962ff1-e047-4463-ad4b-d95a120bf663", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undo pending', 'stored.buy', 'CANCELLED', 'shop', 0, DEFAULT, 40, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.10526+00', '2026-12-31 19:17:15.539653+00', NULL, NULL, '2026-12-31 19:17:15.149763+00', '2026-12-31 19:17:15.539654+00', NULL, NULL, NULL, NULL, '{"args":["undo pending"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''undo pending'' was cancelled\""}],"state":{"workflow_id":{"value":"\"undo pending\""},"reason":{"value":"\"\""}}},"lost":[],"message":"run ''undo pending'' was cancelled","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''undo pending'' was cancelled\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo pending", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["ba962ff1-e047-4463-ad4b-d95a120bf663", "2b450721-2b0f-46bb-b778-2ebd935426f7"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, '{"message "}', NULL, 'da8d9e65-113d-4768-b2cc-1ff753b03b1e', NULL, NULL, NULL, NULL, NULL),
	('selected later', 'stored.count_selection', 'ENQUEUED', 'shop', 0, DEFAULT, 92, 92, 92, '1258', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.547022+00', '2026-12-31 19:17:15.547022+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2cd88-f898-77e7-bed5-e6e97cfa82c3","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('replacement', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 85, 85, 85, '1277', NULL, NULL, NULL, DEFAULT, 'replaced', NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.529384+00', '2026-12-31 19:17:15.578337+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["new"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-31 19:17:15.576419+00'),
	('about Order', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 93, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 56, '2026-12-31 19:17:15.561963+00', '2026-12-31 19:17:15.590641+00', NULL, NULL, '2026-12-31 19:17:15.583537+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Order",1,"default"]},"Order"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Order", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'af5e8f93-8bbc-4d2f-a1c6-79904f829cb5', NULL, NULL, NULL, NULL, NULL),
	('about RushOrder', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 94, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 57, '2026-12-31 19:17:15.564512+00', '2026-12-31 19:17:15.598309+00', NULL, NULL, '2026-12-31 19:17:15.583981+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.RushOrder",2,"default"]},"RushOrder"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about RushOrder", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'af5e8f93-8bbc-4d2f-a1c6-79904f829cb5', NULL, NULL, NULL, NULL, NULL),
	('about Place', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 95, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 58, '2026-12-31 19:17:15.566857+00', '2026-12-31 19:17:15.604954+00', NULL, NULL, '2026-12-31 19:17:15.584102+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Place",1,"default"]},"Place"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Place", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.place:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'af5e8f93-8bbc-4d2f-a1c6-79904f829cb5', NULL, NULL, NULL, NULL, NULL),
	('about Restaurant', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 96, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 59, '2026-12-31 19:17:15.569526+00', '2026-12-31 19:17:15.610902+00', NULL, NULL, '2026-12-31 19:17:15.584219+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Restaurant",2,"default"]},"Restaurant"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Restaurant", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.restaurant:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, 'af5e8f93-8bbc-4d2f-a1c6-79904f829cb5', NULL, NULL, NULL, NULL, NULL),
	('member', 'stored.join', 'CANCELLED', 'members', 0, DEFAULT, 99, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.702076+00', '2026-12-31 19:17:15.781404+00', NULL, NULL, '2026-12-31 19:17:15.713869+00', '2026-12-31 19:17:15.781404+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"model","v":["testapp.Customer",{"$":"uuid","v":"00000000-0000-0000-0000-000000000002"},"default"]}],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''member'' was cancelled: a person that it is about was erased\""}],"state":{"workflow_id":{"value":"\"member\""},"reason":{"value":"\"a person that it is about was erased\""}}},"lost":[],"message":"run ''member'' was cancelled: a person that it is about was erased","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''member'' was cancelled: a person that it is about was erased\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "member", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["ddb688a4-42ec-45d1-9627-a2f49c85268f"], "min_format": 4, "durable.about": ["testapp.customer:00000000-0000-0000-0000-000000000002"]}', false, NULL, NULL, '{"message "}', NULL, '9dc01ae1-a4be-4819-bcb7-1697ddcb9e97', NULL, NULL, NULL, NULL, NULL),
	('encrypted', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 97, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 60, '2026-12-31 19:17:15.650127+00', '2026-12-31 19:17:15.671176+00', NULL, NULL, '2026-12-31 19:17:15.66525+00', NULL, NULL, NULL, '2026-12-31 20:12:40.014127+00', NULL, 'gAAAAABrNqo7-6Ppqt0BYCvLCcykB_C_PfxYjGnVvWtGwe2Kz5rN1xo4h1n6aUFDUmK0VVThUMlZerJKWLMLt4BKapcwWx8ZZH3q29_vXnVg8Lj3iT0TW6S3JPdihOVasKI0ooUGnUZq', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted", "name": "django_durable.undo", "input": "gAAAAABrNqo771wmB3JVPxfZKLDvcmsUQ7R3heqGhoM1ouOcyaLxC6YXpIg0BO0K6Si1WIvI2SJSIthnGsoWXbHUQ_Yn1G5LfazDSB8w51-otkg_DVMJyDM=", "serialization": "stored"}, "min_format": 4}', true, NULL, NULL, NULL, NULL, 'bd8f8217-e161-4f82-9981-ac0e44f79828', NULL, NULL, NULL, NULL, NULL),
	('encrypted row', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 98, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 61, '2026-12-31 19:17:15.652833+00', '2026-12-31 19:17:15.67742+00', NULL, NULL, '2026-12-31 19:17:15.665655+00', NULL, NULL, NULL, '2026-12-31 20:13:54.468737+00', NULL, 'gAAAAABrNqo7LGF5G8p0GpnEeApeFtIp5tgmg07rz3tT8trbX8oqPJ6fqVBMqCdwq_Kn3E3rnjz-sB44K5Vf8dW79T6pccYcBIpkTRMEyugcRQt2o-qpoIpJ6EzAsRQHaWydN0xkJRSvE_QDhACD4olL59_BWwoIeGeUOxqVZ6_fY4vRRBo6Thb5mvb5gSCfUMbvFPG73Dq0', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted row", "name": "django_durable.undo", "input": "gAAAAABrNqo7WJlNfFGDlLHTHuVkywVmNsQhSS8cq_FtDfUUHP1H2G_Q4FILLvpBUjfvUTkn9IvbGed8z4KlnJ-HbUCXJEk7PCV_uY7B8n8UxgZav13osmA=", "serialization": "stored"}, "min_format": 4}', true, NULL, NULL, NULL, NULL, 'bd8f8217-e161-4f82-9981-ac0e44f79828', NULL, NULL, NULL, NULL, NULL),
	('ddb688a4-42ec-45d1-9627-a2f49c85268f', 'django_durable.undo', 'ENQUEUED', 'members', 0, DEFAULT, 100, 100, 100, '1325', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:15.781239+00', '2026-12-31 19:17:15.781239+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"follows": "member", "min_format": 4, "durable.about": ["testapp.customer:00000000-0000-0000-0000-000000000002"]}', true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cd88-f9ed-7dd0-91e6-a38a4cfb7d7a', 'django_durable.erase', 'WAITING', 'erasures', 0, DEFAULT, 101, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 63, '2026-12-31 19:17:15.886108+00', '2026-12-31 19:17:16.250329+00', NULL, NULL, '2026-12-31 19:17:15.90079+00', NULL, NULL, NULL, '2026-12-31 19:18:16.246932+00', 'any', '{"args":[["testapp.customer:00000000-0000-0000-0000-000000000002"],null,{"erased":0,"kept":{"encrypted row":"holder","encrypted":"holder","member":"unfinished"},"row_deleted":false}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"run ddb688a4-42ec-45d1-9627-a2f49c85268f","run encrypted","run encrypted row"}', NULL, 'b2de13cf-d78c-4350-ac3a-05c9c791b48d', NULL, NULL, NULL, NULL, NULL),
	('child a', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 103, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 66, '2026-12-31 19:17:16.281348+00', '2026-12-31 19:17:16.342373+00', NULL, NULL, '2026-12-31 19:17:16.33873+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a"],"kwargs":{}}', NULL, NULL, 'json', 1, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, 'b3fa09dc-c9ce-4fbf-bdde-7443156881c8', NULL, NULL, NULL, NULL, NULL),
	('child c', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 105, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 68, '2026-12-31 19:17:16.288395+00', '2026-12-31 19:17:16.348719+00', NULL, NULL, '2026-12-31 19:17:16.338831+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["c"],"kwargs":{}}', NULL, NULL, 'json', 3, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, 'b3fa09dc-c9ce-4fbf-bdde-7443156881c8', NULL, NULL, NULL, NULL, NULL),
	('child e', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 107, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 69, '2026-12-31 19:17:16.295544+00', '2026-12-31 19:17:16.354428+00', NULL, NULL, '2026-12-31 19:17:16.338863+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["e"],"kwargs":{}}', NULL, NULL, 'json', 5, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, 'b3fa09dc-c9ce-4fbf-bdde-7443156881c8', NULL, NULL, NULL, NULL, NULL),
	('child b', 'stored.hold_turn', 'SUCCESS', 'family', 0, DEFAULT, 104, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:16.285019+00', '2026-12-31 19:17:16.389638+00', NULL, NULL, '2026-12-31 19:17:16.383418+00', '2026-12-31 19:17:16.389638+00', NULL, NULL, NULL, NULL, '{"args":["b"],"kwargs":{}}', '"end b"', NULL, 'json', 2, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '1cf34a04-d3b3-49e0-8ba2-2bf1c7b8e18b', NULL, NULL, NULL, NULL, NULL),
	('child d', 'stored.hold_turn', 'SUCCESS', 'family', 0, DEFAULT, 106, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:16.291836+00', '2026-12-31 19:17:16.394284+00', NULL, NULL, '2026-12-31 19:17:16.383835+00', '2026-12-31 19:17:16.394284+00', NULL, NULL, NULL, NULL, '{"args":["d"],"kwargs":{}}', '"end d"', NULL, 'json', 4, NULL, NULL, '{}', '{}', false, NULL, 'async parent', NULL, NULL, '1cf34a04-d3b3-49e0-8ba2-2bf1c7b8e18b', NULL, NULL, NULL, NULL, NULL),
	('async parent', 'stored.collect', 'WAITING', 'family', 0, DEFAULT, 102, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 64, '2026-12-31 19:17:16.266531+00', '2026-12-31 19:17:16.434507+00', NULL, NULL, '2026-12-31 19:17:16.404327+00', NULL, NULL, NULL, NULL, 'any', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"run child a","run child c","run child e"}', NULL, '1cf34a04-d3b3-49e0-8ba2-2bf1c7b8e18b', NULL, NULL, NULL, NULL, NULL),
	('01a2cd88-f832-73ee-9033-7018ae0a531b', 'tests.releases.stored_features.export', 'ENQUEUED', 'shop', 0, DEFAULT, 109, 109, 109, '1398', NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 2, 0, NULL, NULL, '2026-12-31 19:17:15.442473+00', '2026-12-31 19:17:16.466172+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["retrying"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"export retrying\""}],"state":{}},"lost":[],"message":"export retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 139, in export\n    perform(f\"export {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: export retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001fa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "a955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc"}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"export retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"export retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_features.py\\\", line 139, in export\\n    perform(f\\\"export {order}\\\")\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: export retrying\\n\",\"beside\":{}}", "ended_at": "2026-12-31T19:17:15.506943+00:00", "executor": "ae40d8b1-b3eb-40c1-93e5-ba5d99e030f4", "started_at": "2026-12-31T19:17:15.459732+00:00"}]', 'ae40d8b1-b3eb-40c1-93e5-ba5d99e030f4', NULL, NULL, NULL, NULL, '2026-12-31 19:17:16.459054+00'),
	('paused new', 'stored.newsletter', 'ENQUEUED', 'newsletters', 0, DEFAULT, 110, 110, 110, '1403', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:16.476349+00', '2026-12-31 19:17:16.476349+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["June"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('paused woken', 'stored.newsletter', 'WAITING', 'newsletters', 0, DEFAULT, 108, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 70, '2026-12-31 19:17:16.449165+00', '2026-12-31 19:17:16.47836+00', NULL, NULL, '2026-12-31 19:17:16.459507+00', NULL, NULL, NULL, '2026-12-31 19:17:16.47836+00', 'message ', '{"args":["May"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '52bce043-1dd7-40e2-ad03-6e042c5fc683', NULL, NULL, NULL, NULL, NULL),
	('01a2cd89-02de-72dd-9f7a-85929b484251', 'tests.releases.stored_repeats.notify', 'DELAYED', 'repeats', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 2, 0, NULL, NULL, '2026-12-31 19:17:18.174426+00', '2026-12-31 19:17:18.232656+00', '2026-12-31 20:13:13.456044+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["listener","letter"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"notify letter\""}],"state":{}},"lost":[],"message":"notify letter","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_repeats.py\", line 59, in notify\n    return perform(f\"notify {parcel}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: notify letter\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"notify letter\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"notify letter\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_repeats.py\\\", line 59, in notify\\n    return perform(f\\\"notify {parcel}\\\")\\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: notify letter\\n\",\"beside\":{}}", "ended_at": "2026-12-31T19:17:18.232657+00:00", "executor": "712b823f-0b34-4fd5-9b8a-78296c2b9f8b", "started_at": "2026-12-31T19:17:18.193552+00:00"}]', '712b823f-0b34-4fd5-9b8a-78296c2b9f8b', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.durable_workflow_status VALUES
	('dispatcher-1', 'tests.releases.stored_repeats.pack', 'SUCCESS', 'repeats', 0, DEFAULT, 122, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:18.237355+00', '2026-12-31 19:17:18.27401+00', NULL, NULL, '2026-12-31 19:17:18.266739+00', '2026-12-31 19:17:18.27401+00', NULL, NULL, NULL, NULL, '{"args":["box"],"kwargs":{}}', '"pack box"', NULL, 'json', 1, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}}', false, NULL, 'dispatcher', NULL, NULL, '712b823f-0b34-4fd5-9b8a-78296c2b9f8b', NULL, NULL, NULL, NULL, NULL),
	('dispatcher-2', 'stored.hold_turn', 'WAITING', 'repeats', 0, DEFAULT, 123, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 83, '2026-12-31 19:17:18.248934+00', '2026-12-31 19:17:18.277396+00', NULL, NULL, '2026-12-31 19:17:18.267003+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["box"],"kwargs":{}}', NULL, NULL, 'json', 2, NULL, NULL, '{}', '{}', false, NULL, 'dispatcher', NULL, NULL, '712b823f-0b34-4fd5-9b8a-78296c2b9f8b', NULL, NULL, NULL, NULL, NULL),
	('tenant acme', 'stored.report_schemas', 'WAITING', 'tenants', 0, DEFAULT, 124, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 84, '2026-12-31 19:17:19.257489+00', '2026-12-31 19:17:19.374683+00', NULL, NULL, '2026-12-31 19:17:19.349788+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 6, "django_durable.tenants.TenantContext": "acme"}', false, NULL, NULL, NULL, NULL, 'c29876ae-66d4-44ba-8c89-ef5c082efdc7', NULL, NULL, NULL, NULL, NULL),
	('tenant gone', 'stored.report_schemas', 'WAITING', 'tenants', 0, DEFAULT, 125, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 85, '2026-12-31 19:17:19.265716+00', '2026-12-31 19:17:19.388239+00', NULL, NULL, '2026-12-31 19:17:19.351373+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 6, "django_durable.tenants.TenantContext": "gone"}', false, NULL, NULL, NULL, NULL, 'c29876ae-66d4-44ba-8c89-ef5c082efdc7', NULL, NULL, NULL, NULL, NULL),
	('celery succeeded', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 126, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:21.010224+00', '2026-12-31 19:17:21.125163+00', NULL, NULL, '2026-12-31 19:17:21.100653+00', '2026-12-31 19:17:21.125163+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"succeeded"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery succeeded","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery succeeded","parent_id":null,"argsrepr":"([], ''succeeded'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery succeeded","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', '"[''succeeded'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'd8e373e8-0eaf-4c61-8ce7-6be3722baf69', NULL, NULL, NULL, NULL, NULL),
	('521cf6cc-37c2-4aeb-b5f5-9501f0b74866', 'celery.report_ending', 'SUCCESS', 'celery', 100, DEFAULT, 132, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:21.146691+00', '2026-12-31 19:17:21.252428+00', NULL, NULL, '2026-12-31 19:17:21.232112+00', '2026-12-31 19:17:21.252428+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'd8e373e8-0eaf-4c61-8ce7-6be3722baf69', NULL, NULL, NULL, NULL, NULL),
	('d68f5f83-5242-4033-bac4-378f47a833e0', 'stored.append', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:21.043375+00', '2026-12-31 19:17:21.043375+00', '2026-12-31 20:17:21.040558+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 3"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"d68f5f83-5242-4033-bac4-378f47a833e0","shadow":null,"eta":"2026-12-31T20:17:21.040558+00:00","expires":null,"group":"f4f2cf14-ae59-4966-85f7-9b2a9670c149","group_index":2,"retries":0,"timelimit":[null,null],"root_id":"d68f5f83-5242-4033-bac4-378f47a833e0","parent_id":null,"argsrepr":"([], ''member 3'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"d68f5f83-5242-4033-bac4-378f47a833e0","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","group_id":"f4f2cf14-ae59-4966-85f7-9b2a9670c149"},"subtask_type":null,"immutable":false}}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery retrying', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2026-12-31 19:17:21.026531+00', '2026-12-31 19:17:21.176613+00', '2026-12-31 20:17:21.160958+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery retrying","parent_id":null,"argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"retrying\""}],"state":{}},"lost":[],"message":"retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}", "ended_at": "2026-12-31T19:17:21.176614+00:00", "executor": "d8e373e8-0eaf-4c61-8ce7-6be3722baf69", "started_at": "2026-12-31T19:17:21.102346+00:00"}]', 'd8e373e8-0eaf-4c61-8ce7-6be3722baf69', NULL, NULL, NULL, NULL, NULL),
	('9d4d39a0-277c-4513-8b41-5067ec4a7a00', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2026-12-31 19:17:21.035155+00', '2026-12-31 19:17:21.198971+00', '2026-12-31 20:17:21.190678+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"9d4d39a0-277c-4513-8b41-5067ec4a7a00","shadow":null,"eta":null,"expires":null,"group":"f4f2cf14-ae59-4966-85f7-9b2a9670c149","group_index":0,"retries":0,"timelimit":[null,null],"root_id":"9d4d39a0-277c-4513-8b41-5067ec4a7a00","parent_id":null,"argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"9d4d39a0-277c-4513-8b41-5067ec4a7a00","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","group_id":"f4f2cf14-ae59-4966-85f7-9b2a9670c149"},"subtask_type":null,"immutable":false}}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"member 1\""}],"state":{}},"lost":[],"message":"member 1","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: member 1\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}", "ended_at": "2026-12-31T19:17:21.198971+00:00", "executor": "d8e373e8-0eaf-4c61-8ce7-6be3722baf69", "started_at": "2026-12-31T19:17:21.102619+00:00"}]', 'd8e373e8-0eaf-4c61-8ce7-6be3722baf69', NULL, NULL, NULL, NULL, NULL),
	('celery failed', 'stored.decline', 'ERROR', 'celery', 0, DEFAULT, 127, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-31 19:17:21.02332+00', '2026-12-31 19:17:21.147817+00', NULL, NULL, '2026-12-31 19:17:21.102208+00', '2026-12-31 19:17:21.147817+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["failed"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.decline","id":"celery failed","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery failed","parent_id":null,"argsrepr":"(''failed'',)","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery failed","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{"origin":{"steps":[1],"then":1}}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["521cf6cc-37c2-4aeb-b5f5-9501f0b74866"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'd8e373e8-0eaf-4c61-8ce7-6be3722baf69', NULL, NULL, NULL, NULL, NULL),
	('6c0b7273-680a-4550-9a5c-9baa90fd2fd9', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 129, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:21.02965+00', '2026-12-31 19:17:21.185576+00', NULL, NULL, '2026-12-31 19:17:21.102516+00', '2026-12-31 19:17:21.185576+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"link 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"6c0b7273-680a-4550-9a5c-9baa90fd2fd9","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"6c0b7273-680a-4550-9a5c-9baa90fd2fd9","parent_id":null,"argsrepr":"([], ''link 1'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"6c0b7273-680a-4550-9a5c-9baa90fd2fd9","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c"},"subtask_type":null,"immutable":false},{"task":"stored.append_on_retry","args":["link 2"],"kwargs":{},"options":{"task_id":"6b1515f4-73ed-4864-82dc-c771542af29c","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c"},"subtask_type":null,"immutable":false}],"chord":null}}}}', '"[''link 1'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'd8e373e8-0eaf-4c61-8ce7-6be3722baf69', NULL, NULL, NULL, NULL, NULL),
	('efce5e7e-0cdd-4044-83b3-a7bb479af2c0', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 131, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-31 19:17:21.037818+00', '2026-12-31 19:17:21.206586+00', NULL, NULL, '2026-12-31 19:17:21.10273+00', '2026-12-31 19:17:21.206586+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"efce5e7e-0cdd-4044-83b3-a7bb479af2c0","shadow":null,"eta":null,"expires":null,"group":"f4f2cf14-ae59-4966-85f7-9b2a9670c149","group_index":1,"retries":0,"timelimit":[null,null],"root_id":"efce5e7e-0cdd-4044-83b3-a7bb479af2c0","parent_id":null,"argsrepr":"([], ''member 2'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"efce5e7e-0cdd-4044-83b3-a7bb479af2c0","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","group_id":"f4f2cf14-ae59-4966-85f7-9b2a9670c149"},"subtask_type":null,"immutable":false}}}}}', '"[''member 2'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'd8e373e8-0eaf-4c61-8ce7-6be3722baf69', NULL, NULL, NULL, NULL, NULL),
	('6b1515f4-73ed-4864-82dc-c771542af29c', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2026-12-31 19:17:21.182149+00', '2026-12-31 19:17:21.263297+00', '2026-12-31 20:17:21.255973+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"6b1515f4-73ed-4864-82dc-c771542af29c","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"6c0b7273-680a-4550-9a5c-9baa90fd2fd9","parent_id":"6c0b7273-680a-4550-9a5c-9baa90fd2fd9","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"6b1515f4-73ed-4864-82dc-c771542af29c","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c"},"subtask_type":null,"immutable":false}],"chord":null}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"link 2\""}],"state":{}},"lost":[],"message":"link 2","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: link 2\n","beside":{}}', 'json', NULL, NULL, NULL, '{"sent_by": "6c0b7273-680a-4550-9a5c-9baa90fd2fd9-1-c7ce66d0"}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}", "ended_at": "2026-12-31T19:17:21.263298+00:00", "executor": "d8e373e8-0eaf-4c61-8ce7-6be3722baf69", "started_at": "2026-12-31T19:17:21.232484+00:00"}]', 'd8e373e8-0eaf-4c61-8ce7-6be3722baf69', NULL, NULL, NULL, NULL, NULL),
	('99fd8d87-53b8-4456-b24e-6ad330b3ead0', 'celery.report_ending', 'ENQUEUED', 'celery', 100, DEFAULT, 135, 135, 135, '1574', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:21.295941+00', '2026-12-31 19:17:21.295941+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery revoked", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery revoked', 'stored.append', 'CANCELLED', 'celery', 0, DEFAULT, 134, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:21.280504+00', '2026-12-31 19:17:21.296259+00', NULL, NULL, NULL, '2026-12-31 19:17:21.296259+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"revoked"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery revoked","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery revoked","parent_id":null,"argsrepr":"[[], ''revoked'']","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery revoked","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''celery revoked'' was cancelled: revoked\""}],"state":{"workflow_id":{"value":"\"celery revoked\""},"reason":{"value":"\"revoked\""}}},"lost":[],"message":"run ''celery revoked'' was cancelled: revoked","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''celery revoked'' was cancelled: revoked\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["99fd8d87-53b8-4456-b24e-6ad330b3ead0"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery queued', 'stored.append', 'ENQUEUED', 'celery', 0, DEFAULT, 136, 136, 136, '1577', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-31 19:17:21.30308+00', '2026-12-31 19:17:21.30308+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"queued"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery queued","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery queued","parent_id":null,"argsrepr":"[[], ''queued'']","kwargsrepr":"{}","origin":"gen5417@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery queued","reply_to":"85784b12-04b7-3968-8ebe-89b3acf6f28c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('public.django_migrations_id_seq', 60, true);
SELECT pg_catalog.setval('public.durable_arrival_seq', 1, false);
SELECT pg_catalog.setval('public.durable_celery_chordmember_id_seq', 1, true);
SELECT pg_catalog.setval('public.durable_claim_seq', 93, true);
SELECT pg_catalog.setval('public.durable_line_seq', 136, true);
SELECT pg_catalog.setval('public.durable_message_id_seq', 14, true);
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
CREATE INDEX durable_wake_by_rank ON public.durable_workflow_status USING btree (queue, rank, wake_at, claim_seq) WHERE ((claim_seq IS NOT NULL) AND (rank IS NOT NULL) AND (wake_at IS NOT NULL));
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
