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
	(18, 'durable', '0001_initial', '2027-01-03 03:38:49.459448+00'),
	(19, 'durable', '0002_limits_that_count', '2027-01-03 03:38:49.460174+00'),
	(20, 'durable', '0003_waits_for_several', '2027-01-03 03:38:49.460667+00'),
	(21, 'durable', '0004_rare_ends', '2027-01-03 03:38:49.461139+00'),
	(22, 'durable', '0005_delays_in_seconds', '2027-01-03 03:38:49.461683+00'),
	(23, 'durable', '0006_names_that_show', '2027-01-03 03:38:49.462089+00'),
	(24, 'durable', '0007_attempts_on_record', '2027-01-03 03:38:49.462466+00'),
	(25, 'durable', '0008_workers_tell_what_they_exclude', '2027-01-03 03:38:49.462889+00'),
	(26, 'durable', '0009_find_failures_and_keys', '2027-01-03 03:38:49.463284+00'),
	(27, 'durable', '0010_schedules_that_fire', '2027-01-03 03:38:49.463656+00'),
	(28, 'durable', '0011_keys_of_calls', '2027-01-03 03:38:49.464128+00'),
	(29, 'durable', '0012_places_of_cancelled_runs', '2027-01-03 03:38:49.464716+00'),
	(30, 'durable', '0013_no_arrivals', '2027-01-03 03:38:49.465145+00'),
	(31, 'durable', '0014_rights_of_commands', '2027-01-03 03:38:49.465533+00'),
	(32, 'durable', '0015_one_insert_of_runs', '2027-01-03 03:38:49.466012+00'),
	(33, 'durable', '0016_unstarted_runs_and_workers', '2027-01-03 03:38:49.46663+00'),
	(34, 'durable', '0017_formats', '2027-01-03 03:38:49.467042+00'),
	(35, 'durable', '0018_fingerprints', '2027-01-03 03:38:49.467432+00'),
	(36, 'durable', '0019_identifier_characters', '2027-01-03 03:38:49.468077+00'),
	(37, 'durable', '0020_unique_calls', '2027-01-03 03:38:49.468592+00'),
	(38, 'durable', '0021_schedule_start_times', '2027-01-03 03:38:49.469067+00'),
	(39, 'durable', '0022_activity_and_lost_workers', '2027-01-03 03:38:49.469471+00'),
	(40, 'durable', '0023_turns', '2027-01-03 03:38:49.469851+00'),
	(41, 'durable', '0024_follow_ups', '2027-01-03 03:38:49.470515+00'),
	(42, 'durable', '0025_step_limits', '2027-01-03 03:38:49.471125+00'),
	(43, 'durable', '0026_limit_patterns', '2027-01-03 03:38:49.471603+00'),
	(44, 'durable', '0027_versions_of_follow_ups', '2027-01-03 03:38:49.472063+00'),
	(45, 'durable', '0028_unread_messages_and_follow_ups', '2027-01-03 03:38:49.472547+00'),
	(46, 'durable', '0029_kept_runs', '2027-01-03 03:38:49.473011+00'),
	(47, 'durable', '0030_lighter_run_table', '2027-01-03 03:38:49.473464+00'),
	(48, 'durable', '0031_runs_about_rows', '2027-01-03 03:38:49.473889+00'),
	(49, 'durable', '0032_subjects_of_notifications', '2027-01-03 03:38:49.474393+00'),
	(50, 'durable', '0033_column_comments', '2027-01-03 03:38:49.475085+00'),
	(51, 'durable', '0034_unambiguous_indexes', '2027-01-03 03:38:49.475543+00'),
	(52, 'durable', '0035_plans_of_functions', '2027-01-03 03:38:49.475985+00'),
	(53, 'durable', '0036_argument_digests', '2027-01-03 03:38:49.494389+00'),
	(54, 'durable', '0037_message_conflicts', '2027-01-03 03:38:49.499506+00'),
	(55, 'durable', '0038_priorities_of_woken_runs', '2027-01-03 03:38:49.522486+00'),
	(56, 'durable', '0039_teams', '2027-01-03 03:38:49.532321+00'),
	(57, 'durable', '0040_counts_beside_sleeping_runs', '2027-01-03 03:38:49.590898+00'),
	(60, 'durable', '0001_squashed_0035', '2027-01-03 03:38:49.663752+00'),
	(61, 'durable_celery', '0001_initial', '2027-01-03 03:38:55.786911+00');
INSERT INTO public.durable_celery_chord VALUES
	('a2cbfb6e-13a1-445a-9113-f408f36d0853', 3, 0, 1, false, NULL);
INSERT INTO public.durable_celery_chordmember VALUES
	(1, '2f90341f-6bad-44d0-8c00-1a351c776fa6', 1, '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d7d', 'a2cbfb6e-13a1-445a-9113-f408f36d0853');
INSERT INTO public.durable_celery_result VALUES
	('celery-task-meta-celery succeeded', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b22737563636565646564225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032372d30312d30335430333a33393a31342e3532373935322b30303a3030222c20227461736b5f6964223a202263656c65727920737563636565646564227d', '2125-07-28 03:39:14.529068+00'),
	('celery-task-meta-celery failed', '\x7b22737461747573223a20224641494c555245222c2022726573756c74223a207b226578635f74797065223a202256616c75654572726f72222c20226578635f6d657373616765223a205b226661696c6564225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652033362c20696e206465636c696e655c6e2020202072616973652056616c75654572726f72286e616d65295c6e56616c75654572726f723a206661696c65645c6e222c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032372d30312d30335430333a33393a31342e3535323033392b30303a3030222c20227461736b5f6964223a202263656c657279206661696c6564227d', '2125-07-28 03:39:14.553732+00'),
	('celery-task-meta-celery retrying', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b227265747279696e67225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228277265747279696e6727295c6e222c20226368696c6472656e223a205b5b5b2263656c657279207265747279696e67222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c20227461736b5f6964223a202263656c657279207265747279696e67227d', '2125-07-28 03:39:14.573884+00'),
	('celery-task-meta-66b2ac0b-ace7-4edc-802b-27b2acbaee8b', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226c696e6b2031225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5b5b2262646239613164652d666230342d346163392d393830362d383631363233346430633939222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a2022323032372d30312d30335430333a33393a31342e3538333733352b30303a3030222c20227461736b5f6964223a202236366232616330622d616365372d346564632d383032622d323762326163626165653862227d', '2125-07-28 03:39:14.585094+00'),
	('celery-task-meta-de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226d656d6265722031225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276d656d626572203127295c6e222c20226368696c6472656e223a205b5b5b2264653462316537312d653138612d346664652d613662612d376165326464633938376339222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c202267726f75705f6964223a202261326362666236652d313361312d343435612d393131332d663430386633366430383533222c20227461736b5f6964223a202264653462316537312d653138612d346664652d613662612d376165326464633938376339227d', '2125-07-28 03:39:14.598607+00'),
	('celery-task-meta-2f90341f-6bad-44d0-8c00-1a351c776fa6', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032372d30312d30335430333a33393a31342e3630383038332b30303a3030222c202267726f75705f6964223a202261326362666236652d313361312d343435612d393131332d663430386633366430383533222c20227461736b5f6964223a202232663930333431662d366261642d343464302d386330302d316133353163373736666136227d', '2125-07-28 03:39:14.608696+00'),
	('celery-task-meta-bdb9a1de-fb04-4ac9-9806-8616234d0c99', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226c696e6b2032225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276c696e6b203227295c6e222c20226368696c6472656e223a205b5b5b2262646239613164652d666230342d346163392d393830362d383631363233346430633939222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c2022706172656e745f6964223a202236366232616330622d616365372d346564632d383032622d323762326163626165653862222c20227461736b5f6964223a202262646239613164652d666230342d346163392d393830362d383631363233346430633939227d', '2125-07-28 03:39:14.654196+00'),
	('revoked-celery revoked', '\x', '2027-01-03 06:39:14.674316+00'),
	('celery-task-meta-celery revoked', '\x7b22737461747573223a20225245564f4b4544222c2022726573756c74223a207b226578635f74797065223a20225461736b5265766f6b65644572726f72222c20226578635f6d657373616765223a205b227265766f6b6564225d2c20226578635f6d6f64756c65223a202263656c6572792e657863657074696f6e73227d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a206e756c6c2c2022646174655f646f6e65223a2022323032372d30312d30335430333a33393a31342e3639363331392b30303a3030222c20227461736b5f6964223a202263656c657279207265766f6b6564227d', '2125-07-28 03:39:14.697663+00');
INSERT INTO public.durable_event VALUES
	('stage', '"begun"', 'json', '2027-01-03 03:39:05.551544+00', 'step'),
	('stage', '"begun"', 'json', '2027-01-03 03:39:05.691751+00', 'parked'),
	('stage', '"begun"', 'json', '2027-01-03 03:39:05.857568+00', 'time'),
	('stage', '"begun"', 'json', '2027-01-03 03:39:05.874975+00', 'message'),
	('stage', '"begun"', 'json', '2027-01-03 03:39:05.889429+00', 'timeout'),
	('stage', '"begun"', 'json', '2027-01-03 03:39:05.903832+00', 'children'),
	('stage', '"begun"', 'json', '2027-01-03 03:39:05.918207+00', 'event'),
	('stage', '"begun"', 'json', '2027-01-03 03:39:05.931993+00', 'retry'),
	('stage', '"ended"', 'json', '2027-01-03 03:39:06.014663+00', 'nothing'),
	('stage', '"begun"', 'json', '2027-01-03 03:39:05.830254+00', 'forked'),
	('progress', '0.0', 'json', '2027-01-03 03:39:06.610375+00', 'batch failed'),
	('progress', '0.4', 'json', '2027-01-03 03:39:06.670941+00', 'batch paused'),
	('progress', '0.4', 'json', '2027-01-03 03:39:06.682673+00', 'selected'),
	('report', '{"erased":0,"kept":{"encrypted":"holder","encrypted row":"holder","13b8feee-0a51-4257-b45c-4d5ea35730c0":"unfinished","member":"needed"},"row_deleted":false}', 'json', '2027-01-03 03:39:07.524328+00', '01a2d9a1-27cf-7f37-b7fd-b9872123df86'),
	('key', '"keyed step-2-50e16bdd"', 'json', '2027-01-03 03:39:09.480922+00', 'keyed step'),
	('invoice', '{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Invoice",{"customer":"Cem","items":[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"1.10"},"quantity":1,"__given__":["price"]}]},{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"2"},"quantity":3,"__given__":["price","quantity"]}]}],"issued_at":{"$":"datetime","v":"2026-01-02T03:04:05+00:00"},"url":{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},"file":{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},"_copies":2,"__given__":["customer","file","issued_at","items","note","url"],"__extra__":{"note":"urgent"}}]}', 'json', '2027-01-03 03:39:10.598019+00', 'unpaid invoice');
INSERT INTO public.durable_event_history VALUES
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.551705+00', 'step'),
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.69177+00', 'parked'),
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.830254+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.857583+00', 'time'),
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.874989+00', 'message'),
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.889443+00', 'timeout'),
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.903846+00', 'children'),
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.918221+00', 'event'),
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.932007+00', 'retry'),
	('stage', 10, '"ended"', 'json', '2027-01-03 03:39:06.014686+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2027-01-03 03:39:05.830254+00', 'forked'),
	('progress', 2, '0.0', 'json', '2027-01-03 03:39:06.610398+00', 'batch failed'),
	('progress', 2, '0.4', 'json', '2027-01-03 03:39:06.670966+00', 'batch paused'),
	('progress', 2, '0.4', 'json', '2027-01-03 03:39:06.682697+00', 'selected'),
	('report', 2, '{"erased":0,"kept":{"encrypted":"holder","encrypted row":"holder","13b8feee-0a51-4257-b45c-4d5ea35730c0":"unfinished","member":"needed"},"row_deleted":false}', 'json', '2027-01-03 03:39:07.524343+00', '01a2d9a1-27cf-7f37-b7fd-b9872123df86'),
	('key', 2, '"keyed step-2-50e16bdd"', 'json', '2027-01-03 03:39:09.480945+00', 'keyed step'),
	('invoice', 2, '{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Invoice",{"customer":"Cem","items":[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"1.10"},"quantity":1,"__given__":["price"]}]},{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"2"},"quantity":3,"__given__":["price","quantity"]}]}],"issued_at":{"$":"datetime","v":"2026-01-02T03:04:05+00:00"},"url":{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},"file":{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},"_copies":2,"__given__":["customer","file","issued_at","items","note","url"],"__extra__":{"note":"urgent"}}]}', 'json', '2027-01-03 03:39:10.598037+00', 'unpaid invoice');
INSERT INTO public.durable_executor VALUES
	('987581df-06a7-4c05-971b-5c0021ae2d3a', 'released', 7086, NULL, '["celery-payments"]', '2027-01-03 03:38:56.354423+00', '2027-01-03 03:38:56.354423+00', '2027-01-03 03:39:26.354423+00', '[]', true, 9, 10, 1000, NULL, '[[9, null, ["celery-payments"], [], true, false], true]'),
	('8d3bd8e2-2fe6-4110-8633-490308b8eecc', 'released', 7131, NULL, '[]', '2027-01-03 03:39:05.50223+00', '2027-01-03 03:39:05.50223+00', '2027-01-03 03:39:35.50223+00', '[]', true, 9, 10, 1000, NULL, '[[9, null, [], [], true, false], true]');
INSERT INTO public.durable_limit VALUES
	('stripe', 1, 2, '36500 days', false),
	('customer:*', 1, NULL, NULL, true),
	('mail', NULL, 1, '36500 days', false);
INSERT INTO public.durable_limit_hold VALUES
	('celery:stored.remind', '2126-12-10 03:38:55.797501+00'),
	('held', '2126-12-10 03:39:06.310216+00'),
	('pause	stored.newsletter', '9800-01-01 00:00:00+00');
INSERT INTO public.durable_lost_worker VALUES
	('faf1387a-a943-49b1-9848-983d979fd52b', 'released', 6975, NULL, '2027-01-03 03:38:52.174262+00', '2027-01-03 03:38:52.174262+00', '2027-01-03 03:38:52.873457+00', 1);
INSERT INTO public.durable_message VALUES
	(1, 'a', '1', 'json', NULL, '2027-01-03 03:39:06.121542+00', 3, 'branches'),
	(2, '', '"yes"', 'json', NULL, '2027-01-03 03:39:06.198521+00', 2, '01a2d9a1-2452-72ab-9d59-2765534fdbd2'),
	(3, 'other', '"unread"', 'json', 'once', '2027-01-03 03:39:06.279574+00', NULL, 'time'),
	(4, 'a', '1', 'json', NULL, '2027-01-03 03:39:06.635665+00', 2, 'async'),
	(5, '', 'null', 'json', NULL, '2027-01-03 03:39:07.659109+00', 2, 'child b'),
	(6, '', 'null', 'json', NULL, '2027-01-03 03:39:07.661988+00', 2, 'child d'),
	(7, '', 'null', 'json', NULL, '2027-01-03 03:39:07.754787+00', NULL, 'paused woken'),
	(8, '', 'null', 'json', NULL, '2027-01-03 03:39:07.757372+00', NULL, 'paused new'),
	(12, 'c', '"c"', 'json', NULL, '2027-01-03 03:39:07.775195+00', 5, 'one done'),
	(9, 'b', '"b"', 'json', NULL, '2027-01-03 03:39:07.769871+00', 3, 'several done'),
	(10, 'c', '"c"', 'json', NULL, '2027-01-03 03:39:07.771521+00', 5, 'several done'),
	(11, 'e', '"e"', 'json', NULL, '2027-01-03 03:39:07.773273+00', 9, 'several done'),
	(13, 'a', '"a"', 'json', NULL, '2027-01-03 03:39:08.875152+00', 1, 'one done'),
	(14, '', '"letter"', 'json', NULL, '2027-01-03 03:39:09.491735+00', 1, 'listener'),
	(15, '', 'null', 'json', NULL, '2027-01-03 03:39:09.583361+00', 3, 'woken after tasks'),
	(16, '', 'null', 'json', NULL, '2027-01-03 03:39:09.63973+00', 3, 'woken after blocks'),
	(17, '', 'null', 'json', NULL, '2027-01-03 03:39:09.750479+00', 2, 'failed agather-3'),
	(18, '', 'null', 'json', NULL, '2027-01-03 03:39:09.77897+00', 2, 'failed agather-5'),
	(19, '', 'null', 'json', NULL, '2027-01-03 03:39:09.824318+00', 2, 'failed agather-4'),
	(20, '', 'null', 'json', NULL, '2027-01-03 03:39:09.958182+00', 2, 'failed last-1'),
	(21, '', 'null', 'json', NULL, '2027-01-03 03:39:10.003077+00', 2, 'failed last-5'),
	(22, '', 'null', 'json', NULL, '2027-01-03 03:39:10.066372+00', 2, 'failed last-3'),
	(23, '', 'null', 'json', NULL, '2027-01-03 03:39:10.211715+00', 2, 'failed early-1'),
	(24, '', 'null', 'json', NULL, '2027-01-03 03:39:10.256945+00', 2, 'failed early-3'),
	(25, '', 'null', 'json', NULL, '2027-01-03 03:39:10.308469+00', 2, 'failed early-5'),
	(26, '', '"invitation"', 'json', NULL, '2027-01-03 03:39:10.366641+00', 1, 'guest x'),
	(27, '', '"invitation"', 'json', NULL, '2027-01-03 03:39:10.402374+00', 1, 'guest y'),
	(28, 'correction', '[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Invoice",{"customer":"Dan","items":[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"1.10"},"quantity":1,"__given__":["price"]}]},{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"2"},"quantity":3,"__given__":["price","quantity"]}]}],"issued_at":{"$":"datetime","v":"2026-01-02T03:04:05+00:00"},"url":{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},"file":{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},"_copies":2,"__given__":["customer","file","issued_at","items","note","url"],"__extra__":{"note":"urgent"}}]},{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},{"$":"durable.path","v":["PureWindowsPath","C:\\invoices\\7.pdf"]}]', 'json', NULL, '2027-01-03 03:39:10.583447+00', NULL, 'unpaid invoice');
INSERT INTO public.durable_queue VALUES
	('default', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:38:49.794555+00', '2027-01-03 03:38:49.794587+00'),
	('workers', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:38:49.88182+00', '2027-01-03 03:38:49.881835+00'),
	('celery-payments', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2027-01-03 03:38:56.440372+00', NULL, true, false, '2027-01-03 03:38:55.792947+00', '2027-01-03 03:38:55.792963+00'),
	('celery-redelivery', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2027-01-03 03:39:01.353214+00', NULL, true, false, '2027-01-03 03:38:58.014267+00', '2027-01-03 03:38:58.014284+00'),
	('mail', 2, NULL, 5, '00:01:00', NULL, NULL, NULL, NULL, true, NULL, NULL, true, false, '2027-01-03 03:39:05.756369+00', '2027-01-03 03:39:05.756386+00'),
	('closed', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2027-01-03 03:39:05.761418+00', NULL, true, false, '2027-01-03 03:39:05.759079+00', '2027-01-03 03:39:05.759092+00'),
	('shop', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:06.283265+00', '2027-01-03 03:39:06.283282+00'),
	('rows', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:06.756076+00', '2027-01-03 03:39:06.756093+00'),
	('encrypted', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:06.838783+00', '2027-01-03 03:39:06.838801+00'),
	('erasures', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:06.876755+00', '2027-01-03 03:39:06.876772+00'),
	('members', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2027-01-03 03:39:06.919321+00', NULL, true, false, '2027-01-03 03:39:06.879356+00', '2027-01-03 03:39:06.879369+00'),
	('family', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:07.540413+00', '2027-01-03 03:39:07.54043+00'),
	('newsletters', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:07.730124+00', '2027-01-03 03:39:07.730141+00'),
	('races', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:07.762079+00', '2027-01-03 03:39:07.762095+00'),
	('repeats', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:08.909455+00', '2027-01-03 03:39:08.909473+00'),
	('retries', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:09.536641+00', '2027-01-03 03:39:09.536658+00'),
	('pydantic', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:10.57748+00', '2027-01-03 03:39:10.577497+00'),
	('kept-calls', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:10.615681+00', '2027-01-03 03:39:10.615697+00'),
	('tenants', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:12.202657+00', '2027-01-03 03:39:12.202685+00'),
	('celery', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2027-01-03 03:39:14.427595+00', '2027-01-03 03:39:14.427615+00');
INSERT INTO public.durable_rate_start VALUES
	(1, 'limitstripe', '2027-01-03 03:39:05.974665+00'),
	(2, 'limitmail', '2027-01-03 03:39:06.444389+00');
INSERT INTO public.durable_rate_waiter VALUES
	(1, 'mail', 'over rate-1-72231043', 'over rate', 'post', 1, '2126-12-10 03:39:06.44439+00'),
	(2, 'held', 'held step-1-72231043', 'held step', 'post', 1, '2126-12-10 03:39:06.310216+00');
INSERT INTO public.durable_schedule VALUES
	('paused', 'stored.report', NULL, '30 2 * * mon', NULL, 'Asia/Tokyo', '{"args":[],"kwargs":{"value":{"$":"timedelta","v":[1,0,0]}}}', 'json', 'latest', '00:01:00', '2027-01-03 03:38:53.047352+00', NULL, NULL, false, '2027-01-03 03:38:53.044226+00', '2027-01-03 03:38:53.044236+00', NULL, '{}', NULL, '2027-01-03 03:38:53.047248+00'),
	('yearly', 'stored.report', NULL, '0 0 1 1 *', NULL, 'UTC', '{"args":["declared"],"kwargs":{}}', 'json', 'latest', NULL, '2027-01-03 03:38:53.056307+00', NULL, NULL, true, '2027-01-03 03:38:53.05346+00', '2027-01-03 03:38:53.053472+00', NULL, '{}', NULL, '2027-01-03 03:38:53.056228+00'),
	('often', 'stored.report', NULL, NULL, '00:00:01', 'UTC', '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', 'json', 'latest', NULL, NULL, '2027-01-03 03:38:54+00', NULL, false, '2027-01-03 03:38:53.039109+00', '2027-01-03 03:38:53.03912+00', '2027-01-03 03:38:55+00', '{"priority": 7}', NULL, '2027-01-03 03:38:53.039453+00');
INSERT INTO public.durable_step_output VALUES
	(1, 'weigh', '"weigh piano"', NULL, 'json', NULL, 1, '2027-01-03 03:38:52.945316+00', '2027-01-03 03:38:52.945563+00', 'logged', NULL, NULL, '003c1b356c27dedb'),
	(-1, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:00.250183+00', '2027-01-03 03:39:00.250183+00', 'celery redelivered', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"WorkerLostError(\"The task''s process exited unexpectedly with exit code -9.\")","due":1798947541.248361,"delay":0,"next":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen7102@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"6a4e64f0-9753-3858-8154-ce0042c93244","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null},"redelivered":true,"losses":1,"key":"celery redelivered-1-c7ce66d0"}},"exception":"{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2027-01-03 03:38:58.624884+00', '2027-01-03 03:39:00.253178+00', 'celery redelivered', NULL, NULL, NULL),
	(-3, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:01.367881+00', '2027-01-03 03:39:01.367881+00', 'celery redelivered', NULL, NULL, NULL),
	(3, 'attempt', '{"state":"RETRY","error":"WorkerLostError(\"The task''s process exited unexpectedly with exit code -9.\")","due":1798947543.3659632,"delay":0,"next":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen7102@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"6a4e64f0-9753-3858-8154-ce0042c93244","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null},"redelivered":true,"losses":2,"key":"celery redelivered-1-c7ce66d0"}},"exception":"{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2027-01-03 03:39:01.289184+00', '2027-01-03 03:39:01.369447+00', 'celery redelivered', NULL, NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.551497+00', '2027-01-03 03:39:05.551497+00', 'step', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.555049+00', '2027-01-03 03:39:05.555049+00', 'step', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.558212+00', '2027-01-03 03:39:05.558325+00', 'step', NULL, NULL, '43ee8c216cbc83a9'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.564256+00', '2027-01-03 03:39:05.57143+00', 'step', NULL, NULL, '6909e597fca01951'),
	(-5, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.57528+00', '2027-01-03 03:39:05.57528+00', 'step', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2027-01-03 03:39:05.573241+00', '2027-01-03 03:39:05.5781+00', 'step', NULL, NULL, '01431555de00672a'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.58003+00', '2027-01-03 03:39:05.580501+00', 'step', NULL, NULL, '2b677ac5b9ef0375'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.582162+00', '2027-01-03 03:39:05.582163+00', 'step', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"step-8"', NULL, 'json', 'step-8', 1, '2027-01-03 03:39:05.59178+00', '2027-01-03 03:39:05.59178+00', 'step', NULL, '{"keys": ["bdad57bcd11733dfd517"], "name": "stored.keeps"}', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'step-8', 1, '2027-01-03 03:39:05.624832+00', '2027-01-03 03:39:05.624833+00', 'step', NULL, NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.691721+00', '2027-01-03 03:39:05.691721+00', 'parked', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.694065+00', '2027-01-03 03:39:05.694065+00', 'parked', NULL, NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.830222+00', '2027-01-03 03:39:05.830222+00', 'nothing', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.832252+00', '2027-01-03 03:39:05.832252+00', 'nothing', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.834211+00', '2027-01-03 03:39:05.834317+00', 'nothing', NULL, NULL, 'b63cd109d4f39297'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.835302+00', '2027-01-03 03:39:05.835443+00', 'nothing', NULL, NULL, 'c68a532e4042f4c0'),
	(4, 'durable.wait_first.timer', '1798947607.524997', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.525678+00', '2027-01-03 03:39:07.525679+00', '01a2d9a1-27cf-7f37-b7fd-b9872123df86', NULL, NULL, NULL),
	(-5, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.838096+00', '2027-01-03 03:39:05.838096+00', 'nothing', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2027-01-03 03:39:05.836459+00', '2027-01-03 03:39:05.839916+00', 'nothing', NULL, NULL, '67d8dd43ad5efa0d'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.84116+00', '2027-01-03 03:39:05.841583+00', 'nothing', NULL, NULL, '06fe300b45d6d53a'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.842543+00', '2027-01-03 03:39:05.842544+00', 'nothing', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2027-01-03 03:39:05.84647+00', '2027-01-03 03:39:05.84647+00', 'nothing', NULL, '{"keys": ["bdad57bcd11733dfd517"], "name": "stored.keeps"}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.857553+00', '2027-01-03 03:39:05.857553+00', 'time', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.859133+00', '2027-01-03 03:39:05.859133+00', 'time', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.860073+00', '2027-01-03 03:39:05.860223+00', 'time', NULL, NULL, '49345157f605b21b'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.861057+00', '2027-01-03 03:39:05.861223+00', 'time', NULL, NULL, '95e59de6464503ab'),
	(-5, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.864027+00', '2027-01-03 03:39:05.864027+00', 'time', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2027-01-03 03:39:05.862222+00', '2027-01-03 03:39:05.865973+00', 'time', NULL, NULL, '7e33bc298dd28ca3'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.867233+00', '2027-01-03 03:39:05.867581+00', 'time', NULL, NULL, 'a35f0d7f84a47f32'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.868572+00', '2027-01-03 03:39:05.868573+00', 'time', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"time-8"', NULL, 'json', 'time-8', 1, '2027-01-03 03:39:05.870577+00', '2027-01-03 03:39:05.870578+00', 'time', NULL, '{"keys": ["bdad57bcd11733dfd517"], "name": "stored.keeps"}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.87496+00', '2027-01-03 03:39:05.87496+00', 'message', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.87602+00', '2027-01-03 03:39:05.87602+00', 'message', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.876836+00', '2027-01-03 03:39:05.876904+00', 'message', NULL, NULL, '4af3237b3c53aeeb'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.877733+00', '2027-01-03 03:39:05.877851+00', 'message', NULL, NULL, '5685d686160d4dc7'),
	(-5, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.879796+00', '2027-01-03 03:39:05.879796+00', 'message', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2027-01-03 03:39:05.87875+00', '2027-01-03 03:39:05.881027+00', 'message', NULL, NULL, '4368c6b1a4c3e8e3'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.882157+00', '2027-01-03 03:39:05.882486+00', 'message', NULL, NULL, '0678b3e20e7c5bdc'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.883446+00', '2027-01-03 03:39:05.883446+00', 'message', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"message-8"', NULL, 'json', 'message-8', 1, '2027-01-03 03:39:05.885462+00', '2027-01-03 03:39:05.885462+00', 'message', NULL, '{"keys": ["bdad57bcd11733dfd517"], "name": "stored.keeps"}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.889415+00', '2027-01-03 03:39:05.889415+00', 'timeout', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.890441+00', '2027-01-03 03:39:05.890441+00', 'timeout', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.891194+00', '2027-01-03 03:39:05.891252+00', 'timeout', NULL, NULL, 'a9cd2644f32c5449'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.892001+00', '2027-01-03 03:39:05.892128+00', 'timeout', NULL, NULL, '077908804a4734ff'),
	(-5, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.894002+00', '2027-01-03 03:39:05.894002+00', 'timeout', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2027-01-03 03:39:05.893027+00', '2027-01-03 03:39:05.895198+00', 'timeout', NULL, NULL, '9857deb921638961'),
	(1, 'durable.enqueue', '"child a"', NULL, 'json', 'child a', 1, '2027-01-03 03:39:07.555865+00', '2027-01-03 03:39:07.555866+00', 'async parent', NULL, '{"keys": ["ffda9803da5197f0bbf3"], "name": "stored.hold_turn"}', NULL),
	(2, 'durable.enqueue', '"child b"', NULL, 'json', 'child b', 1, '2027-01-03 03:39:07.559889+00', '2027-01-03 03:39:07.55989+00', 'async parent', NULL, '{"keys": ["c272608ffbe24ac31870"], "name": "stored.hold_turn"}', NULL),
	(3, 'durable.enqueue', '"child c"', NULL, 'json', 'child c', 1, '2027-01-03 03:39:07.563718+00', '2027-01-03 03:39:07.563719+00', 'async parent', NULL, '{"keys": ["dd919bed088731fce358"], "name": "stored.hold_turn"}', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.896352+00', '2027-01-03 03:39:05.896661+00', 'timeout', NULL, NULL, '84e4e31b1ce2a856'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.897709+00', '2027-01-03 03:39:05.89771+00', 'timeout', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"timeout-8"', NULL, 'json', 'timeout-8', 1, '2027-01-03 03:39:05.899663+00', '2027-01-03 03:39:05.899664+00', 'timeout', NULL, '{"keys": ["bdad57bcd11733dfd517"], "name": "stored.keeps"}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.903818+00', '2027-01-03 03:39:05.903818+00', 'children', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.904887+00', '2027-01-03 03:39:05.904887+00', 'children', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.905666+00', '2027-01-03 03:39:05.905731+00', 'children', NULL, NULL, '0cb43d5893d3705d'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.906497+00', '2027-01-03 03:39:05.906611+00', 'children', NULL, NULL, '0dd7715d367e3d91'),
	(-5, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.908408+00', '2027-01-03 03:39:05.908408+00', 'children', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2027-01-03 03:39:05.907492+00', '2027-01-03 03:39:05.909625+00', 'children', NULL, NULL, '5bfe12b262460970'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.910948+00', '2027-01-03 03:39:05.911244+00', 'children', NULL, NULL, '16979affd5432cb3'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.912193+00', '2027-01-03 03:39:05.912193+00', 'children', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"children-8"', NULL, 'json', 'children-8', 1, '2027-01-03 03:39:05.914134+00', '2027-01-03 03:39:05.914134+00', 'children', NULL, '{"keys": ["bdad57bcd11733dfd517"], "name": "stored.keeps"}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.918194+00', '2027-01-03 03:39:05.918194+00', 'event', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.919243+00', '2027-01-03 03:39:05.919243+00', 'event', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.919989+00', '2027-01-03 03:39:05.920059+00', 'event', NULL, NULL, '09514a58ea461e35'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.920858+00', '2027-01-03 03:39:05.920961+00', 'event', NULL, NULL, '23090a2a0acf61bc'),
	(-5, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.922753+00', '2027-01-03 03:39:05.922753+00', 'event', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2027-01-03 03:39:05.921846+00', '2027-01-03 03:39:05.923931+00', 'event', NULL, NULL, 'e0061345a82c6e74'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.925027+00', '2027-01-03 03:39:05.925297+00', 'event', NULL, NULL, 'e37a300f4fe2d113'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.926194+00', '2027-01-03 03:39:05.926194+00', 'event', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"event-8"', NULL, 'json', 'event-8', 1, '2027-01-03 03:39:05.928045+00', '2027-01-03 03:39:05.928046+00', 'event', NULL, '{"keys": ["bdad57bcd11733dfd517"], "name": "stored.keeps"}', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.93198+00', '2027-01-03 03:39:05.93198+00', 'retry', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.933033+00', '2027-01-03 03:39:05.933033+00', 'retry', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.933802+00', '2027-01-03 03:39:05.933859+00', 'retry', NULL, NULL, '6da46ddf8468f05d'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.934626+00', '2027-01-03 03:39:05.934731+00', 'retry', NULL, NULL, 'cddaf162a61d1905'),
	(-5, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.93645+00', '2027-01-03 03:39:05.93645+00', 'retry', NULL, NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2027-01-03 03:39:05.935594+00', '2027-01-03 03:39:05.937649+00', 'retry', NULL, NULL, '1cde4e3d0955a61a'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.93872+00', '2027-01-03 03:39:05.938979+00', 'retry', NULL, NULL, 'd674cd61af58f398'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.939868+00', '2027-01-03 03:39:05.939868+00', 'retry', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"retry-8"', NULL, 'json', 'retry-8', 1, '2027-01-03 03:39:05.941757+00', '2027-01-03 03:39:05.941758+00', 'retry', NULL, '{"keys": ["bdad57bcd11733dfd517"], "name": "stored.keeps"}', NULL),
	(1, 'fetch', '"a 1"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.947519+00', '2027-01-03 03:39:05.948072+00', 'branches', '/branch.1:1', NULL, 'a6be48ccecaaf298'),
	(2, 'fetch', '"b 1"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.947774+00', '2027-01-03 03:39:05.949025+00', 'branches', '/branch.2:1', NULL, '5235d62df8e4486e'),
	(1, 'work', '"before"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.955913+00', '2027-01-03 03:39:05.955973+00', 'fails', NULL, NULL, 'a1e720fdb75dd1e3'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.083433+00', '2027-01-03 03:39:10.083433+00', 'failed last-3', NULL, NULL, NULL),
	(2, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.95718+00', '2027-01-03 03:39:05.95754+00', 'fails', NULL, NULL, '6a52438cd44750d2'),
	(9, 'durable.result', '"child"', NULL, 'json', 'nothing-8', 1, '2027-01-03 03:39:06.013374+00', '2027-01-03 03:39:06.013375+00', 'nothing', NULL, NULL, NULL),
	(10, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.014649+00', '2027-01-03 03:39:06.014649+00', 'nothing', NULL, NULL, NULL),
	(11, 'durable.close_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.015705+00', '2027-01-03 03:39:06.015705+00', 'nothing', NULL, NULL, NULL),
	(12, 'work', '"last"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.016553+00', '2027-01-03 03:39:06.016632+00', 'nothing', NULL, NULL, '37bc2510e33a79c3'),
	(9, 'durable.result', '"child"', NULL, 'json', 'time-8', 1, '2027-01-03 03:39:06.022092+00', '2027-01-03 03:39:06.022093+00', 'time', NULL, NULL, NULL),
	(10, 'durable.sleep', '1798951146.022636', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.023242+00', '2027-01-03 03:39:06.023243+00', 'time', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'message-8', 1, '2027-01-03 03:39:06.028911+00', '2027-01-03 03:39:06.028912+00', 'message', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'timeout-8', 1, '2027-01-03 03:39:06.034791+00', '2027-01-03 03:39:06.034791+00', 'timeout', NULL, NULL, NULL),
	(11, 'durable.recv.timer', '1798951146.037057', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.03767+00', '2027-01-03 03:39:06.037671+00', 'timeout', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'children-8', 1, '2027-01-03 03:39:06.043509+00', '2027-01-03 03:39:06.043509+00', 'children', NULL, NULL, NULL),
	(10, 'durable.enqueue', '"child"', NULL, 'json', 'child', 1, '2027-01-03 03:39:06.048295+00', '2027-01-03 03:39:06.048295+00', 'children', NULL, '{"keys": ["18047ee17a8bac731eef"], "name": "stored.hears"}', NULL);
INSERT INTO public.durable_step_output VALUES
	(11, 'durable.enqueue', '"children-11"', NULL, 'json', 'children-11', 1, '2027-01-03 03:39:06.050797+00', '2027-01-03 03:39:06.050798+00', 'children', NULL, '{"keys": ["a0fe835dfdc301b96518"], "name": "stored.keeps"}', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'event-8', 1, '2027-01-03 03:39:06.058165+00', '2027-01-03 03:39:06.058166+00', 'event', NULL, NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'retry-8', 1, '2027-01-03 03:39:06.064628+00', '2027-01-03 03:39:06.064629+00', 'retry', NULL, NULL, NULL),
	(-10, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 1798951103.5108125, "failures": 1, "outages": 0, "step": "later", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"later\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"later\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 73, in later\\n    raise ConnectionError(name)\\nConnectionError: later\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.06685+00', '2027-01-03 03:39:06.06685+00', 'retry', NULL, NULL, NULL),
	(3, 'durable.recv', '1', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.157779+00', '2027-01-03 03:39:06.15778+00', 'branches', '/branch.1:2', NULL, NULL),
	(7, 'fetch', '"a 2"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.16095+00', '2027-01-03 03:39:06.161615+00', 'branches', '/branch.1:4', NULL, 'f2c52816bfe15ed9'),
	(1, 'ask', '"ended"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.223367+00', '2027-01-03 03:39:06.223446+00', '01a2d9a1-2452-72ab-9d59-2765534fdbd2', '=ended:1', NULL, 'd3e2dd3098491db5'),
	(2, 'durable.recv', '"yes"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.22467+00', '2027-01-03 03:39:06.22467+00', '01a2d9a1-2452-72ab-9d59-2765534fdbd2', '=ended:2', NULL, NULL),
	(1, 'ask', '"waiting"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.227711+00', '2027-01-03 03:39:06.227781+00', '01a2d9a1-2459-7e0f-9d0c-004f76e27913', '=waiting:1', NULL, 'd51f4a74309c60df'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.830222+00', '2027-01-03 03:39:05.830222+00', 'forked', NULL, NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.832252+00', '2027-01-03 03:39:05.832252+00', 'forked', NULL, NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.834211+00', '2027-01-03 03:39:05.834317+00', 'forked', NULL, NULL, 'b63cd109d4f39297'),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.835302+00', '2027-01-03 03:39:05.835443+00', 'forked', NULL, NULL, 'c68a532e4042f4c0'),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2027-01-03 03:39:05.836459+00', '2027-01-03 03:39:05.839916+00', 'forked', NULL, NULL, '67d8dd43ad5efa0d'),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:05.84116+00', '2027-01-03 03:39:05.841583+00', 'forked', NULL, NULL, '06fe300b45d6d53a'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:05.842543+00', '2027-01-03 03:39:05.842544+00', 'forked', NULL, NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2027-01-03 03:39:05.84647+00', '2027-01-03 03:39:05.84647+00', 'forked', NULL, '{"keys": ["bdad57bcd11733dfd517"], "name": "stored.keeps"}', NULL),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.353003+00', '2027-01-03 03:39:06.353356+00', 'undone', NULL, '{"undone_with": "undone"}', '7b876326fffb8ee4'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.357096+00', '2027-01-03 03:39:06.359597+00', 'undone', NULL, '{"undone_with": "undone"}', '0ae994fcd08f5646'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.368579+00', '2027-01-03 03:39:06.368839+00', 'undo failed', NULL, '{"undone_with": "undo failed"}', '014888fd712ba52f'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.371536+00', '2027-01-03 03:39:06.372875+00', 'undo failed', NULL, '{"undone_with": "undo failed"}', '995da33ed8c62825'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.379112+00', '2027-01-03 03:39:06.379355+00', 'undo pending', NULL, '{"undone_with": "undo pending"}', '5f5621473312fc48'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.381947+00', '2027-01-03 03:39:06.383265+00', 'undo pending', NULL, '{"undone_with": "undo pending"}', '9caf7a1a5c7587fa'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.386525+00', '2027-01-03 03:39:06.386723+00', 'bought', NULL, '{"undone_with": "bought"}', '62bb00cfabdab0b6'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.389129+00', '2027-01-03 03:39:06.390423+00', 'bought', NULL, '{"undone_with": "bought"}', 'cbf9420a6e15bee3'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.393567+00', '2027-01-03 03:39:06.393751+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}', '6fe56a17c90f72fd'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.396118+00', '2027-01-03 03:39:06.397362+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}', '4f642c257f6bd369'),
	(1, 'record', '"begin 1"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.400388+00', '2027-01-03 03:39:06.400445+00', 'ordered 1', NULL, NULL, '4a4a5d41ae4a2151'),
	(1, 'record', '"begin first"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.403551+00', '2027-01-03 03:39:06.403606+00', 'followed', NULL, NULL, 'f0a1b401d8cd59cf'),
	(1, 'record', '"begin old"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.40914+00', '2027-01-03 03:39:06.4092+00', 'replaced', NULL, NULL, '757d7a813dda37e7'),
	(1, 'record', '"begin a 1"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.41216+00', '2027-01-03 03:39:06.412215+00', 'customer a 1', NULL, NULL, 'f00d26d95d45eb06'),
	(1, 'record', '"begin b 1"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.415032+00', '2027-01-03 03:39:06.415087+00', 'customer b 1', NULL, NULL, 'd344a31534875c4d'),
	(1, 'post', '"post within rate"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.44537+00', '2027-01-03 03:39:06.445456+00', 'within rate', NULL, NULL, 'e9445306485cc94b'),
	(1, 'refund', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.450798+00', '2027-01-03 03:39:06.450875+00', '13b60db9-2e55-4597-8a2d-5e72aab7ad7b', NULL, NULL, '5243a05bcccf7a69'),
	(2, 'release', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.451805+00', '2027-01-03 03:39:06.451926+00', '13b60db9-2e55-4597-8a2d-5e72aab7ad7b', NULL, NULL, '63eb47940f318b91'),
	(4, 'durable.enqueue', '"child d"', NULL, 'json', 'child d', 1, '2027-01-03 03:39:07.567414+00', '2027-01-03 03:39:07.567414+00', 'async parent', NULL, '{"keys": ["4c35a3c1c3894f6add06"], "name": "stored.hold_turn"}', NULL),
	(5, 'durable.enqueue', '"child e"', NULL, 'json', 'child e', 1, '2027-01-03 03:39:07.571073+00', '2027-01-03 03:39:07.571074+00', 'async parent', NULL, '{"keys": ["fefe186c73654b92c0cd"], "name": "stored.hold_turn"}', NULL),
	(1, 'record', '"begin a"', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.614694+00', '2027-01-03 03:39:07.614819+00', 'child a', NULL, NULL, '8bc2c15aedf2073d'),
	(1, 'refund', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:06.45778+00', '2027-01-03 03:39:06.458139+00', 'ccd902a8-95a4-453e-8f81-0ed83d7669b2', NULL, NULL, '58165b4a60671654'),
	(1, 'record', '"close undone"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.482514+00', '2027-01-03 03:39:06.482596+00', '4efd42e7-783e-47bd-8d84-2e4f17ad65a6', NULL, NULL, 'b713784e7cb5f4f4'),
	(1, 'record', '"close undo failed"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.487993+00', '2027-01-03 03:39:06.488082+00', 'd2dc4765-592a-4052-a5b6-e5374fdc68a0', NULL, NULL, '574203e5007751d0'),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 0, "is_done": false, "after": null, "last": 10}', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.606779+00', '2027-01-03 03:39:06.61195+00', 'batch failed', NULL, NULL, NULL),
	(2, 'increment', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"django_durable/workflows/steps/attempts.py\", line 156, in attempt\n    return self.invoke(partial(instances.call, function)), None\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/batches.py\", line 265, in invoke\n    return self.call_atomically(function)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/call.py\", line 309, in call_atomically\n    with running_step(step):\n  File \"django_durable/workflows/runtime/hooks.py\", line 56, in __enter__\n    observer.at_step(self._step, \"before\")\n  File \"django_durable/testing/faults.py\", line 169, in at_step\n    raise fault\nValueError: bad row\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:06.615504+00', '2027-01-03 03:39:06.616099+00', 'batch failed', NULL, NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 2, "last": 5}', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.663198+00', '2027-01-03 03:39:06.672016+00', 'batch paused', NULL, NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 12, "last": null}', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.677445+00', '2027-01-03 03:39:06.683611+00', 'selected', NULL, NULL, NULL),
	(1, 'quote', '"quote first"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.689087+00', '2027-01-03 03:39:06.68942+00', 'async', NULL, NULL, '558cee9e9e773b52'),
	(2, 'durable.recv', '1', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.692144+00', '2027-01-03 03:39:06.692144+00', 'async', '/branch.1:1', NULL, NULL),
	(6, 'quote', '"quote a"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.693742+00', '2027-01-03 03:39:06.694083+00', 'async', '/branch.1:3', NULL, 'c51ea59607f7ccd0'),
	(1, 'durable.now', '"2027-01-03T03:39:06.698656+00:00"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.699252+00', '2027-01-03 03:39:06.699253+00', 'snoozed', NULL, NULL, NULL),
	(2, 'durable.uuid4', '"2e3bb642-606e-4ffc-89c9-489cb9beb08f"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.700051+00', '2027-01-03 03:39:06.700052+00', 'snoozed', NULL, NULL, NULL),
	(3, 'durable.random', '0.19155810495048553', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.700808+00', '2027-01-03 03:39:06.700808+00', 'snoozed', NULL, NULL, NULL),
	(4, 'record', '"2027-01-03 03:39:06.698656+00:00 2e3bb642-606e-4ffc-89c9-489cb9beb08f 0.19155810495048553"', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.701584+00', '2027-01-03 03:39:06.701654+00', 'snoozed', NULL, NULL, 'f4ff9b1f5632d6e9'),
	(-5, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 1798951146.702235, "failures": 0, "outages": 0, "step": "poll", "max_attempts": 1, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:06.703129+00', '2027-01-03 03:39:06.703129+00', 'snoozed', NULL, NULL, NULL),
	(2, 'durable.recv.timer', '1798951146.711133', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.711806+00', '2027-01-03 03:39:06.711807+00', '01a2d9a1-2610-7203-a06e-6f902a762988', NULL, NULL, NULL),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.795844+00', '2027-01-03 03:39:06.797652+00', 'about Order', NULL, '{"undone_with": "about Order"}', '5caa3347e8b6db9a'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.802506+00', '2027-01-03 03:39:06.804204+00', 'about RushOrder', NULL, '{"undone_with": "about RushOrder"}', '3e0cf95b94ff34f3'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.808839+00', '2027-01-03 03:39:06.810418+00', 'about Place', NULL, '{"undone_with": "about Place"}', 'c63e477fd661e9ab'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.815398+00', '2027-01-03 03:39:06.817051+00', 'about Restaurant', NULL, '{"undone_with": "about Restaurant"}', '2e7d156a2add3f5e'),
	(-1, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 1798951091.2059739, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrOcLjhWtyAllFEPqU7MMK6bHfSy5iIz7HqMUUOI-DiGW9svRItLDEwulYd5kKf0cqSs81O87CkoHzXURyTTXBVryWkG5ZpwRmbBwpGUlDL4nBcfAYv76owJ78Cpi4YkMR1LVmrEyQIOOxjbtDGa7kEibhuJ8TTSNDY7VU8giUDd5zgEKTDbC__ApvPQpGjDb6nbogdGoPgGCu7t81-HurLbjTSjzYGNDmQOnXpWEtDQC2akAZV7u41vF3eUneh_g_5j3rA0_q-0IDhDmUYjBGA8Ww7-tCK6P4vN1kOEQpyFyRg-TlFGFb8tQNHZH7HDHU1FEiw_psISWF9vtLAqPa3-U5aBMMvAlL_DHMi-ZufwtyQEKPbcwg3-lkRA05vcLCnYg2vsjzPv7zym3f2O9O9DlqARnRNKItF0I8D8HOu48jqslsQ56TasKrbpEhUncSVJJPxP2b2CCIKeZpgwCuCneakeDUQXJP5O11-qKZDcZi9rcHElY32rX3VYkOf5h5QxiS-whdVpQ0pUFTjlnanYyZ2414JKx8PBc_Dq1sL9jZZ0XqzsUGznMJ8SjKI6eGwRQ7QXnnoLG1mlqABahx3aLf4km7EjiK3ZE6_zbfGx5W-rF5aN0QQ0yCUbZ2poO0bDycCfIi-P1KUhwYs-3rLaSkTy8SWsiZDQP7o2gTrPEe7OnrTGEkqJbek421py9d9qM451gXcmTZxKxmq1gvZd8SxL-vDKTAB0tidNgmd__kWpz6nw6Ffb-1wxn8YZiw9wtywPfoF5IBZdjpZo97WtLccyVrob1363FCbxDfo1N6-7yoUwb9zXD26dzpjhz1CZ38xL-8MJmc-h3klYNA4-FFH7BW_urpYLoFLeXPT60xNDLXAwEZuzvKfiZhuoeMOZYPlzvKBii5FcJO3G-nVu30zD13thwi_SdBGkuh25zSdEDGFmAOGjwKa5MBpgMJhoxx-I4Sumdxh5FXHzRllTe1Fek3W5zghe1bMXzO3ZizUNI=\"}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.857489+00', '2027-01-03 03:39:06.857489+00', 'encrypted', NULL, NULL, NULL),
	(-1, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 1798950991.4318516, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrOcLjYtMJelKJJx06-vtchO3OnymcxcVc7cm2CMeLk1bwZ_b668HhhY0RIMGE2DlMALBULtGDXEPjx3PMIwqz2jLpJ-nhIvfcoJj26pEWioen4PQqC_7DCpnxoKENrWSw2fnB897nH-nYMZ_BBEHReynMnoV0GTZmXqzgHgR8RO88av9Wy0NIxR9iIFmsrcBOl3RfbXR6vw9oIRvriNmuRDp09YjGzNNJXtPiS4EP1_GNcBAA6zVvVxQ5GMWzfjrFsmy-6CZG9-bS-xeK0n194RaJB5An96Xj88TQqA660sqTdlg7rGj0RXkexjuah9-m1n33LFSUTDSd1T7-cJ2MgcvzIiWWX0zZW7JWNzwoOYtYJVQb3yrDmI6JWGvB-r29Io2B-7iEZ1VjP4JjnnpGwtJKkqe3Ag1MCbaQVxl7Ce0lUXIF3mNVScPhPZRs0NxDaRdW8T6Hg2V5BA0lx0Y3i4FZSlzNuRjfX3sED6UlK3jnzcnKlsT1v-SPVMNOF_SLFwhHbIknh46UKtla6AKpNToEpK3W4HaMdkypd-RTJ8RfIbW8TsU5F_47KQrd7IjogoQukoDl-qImhoD79ACVJPmxG0VPCVd-mjZBF1GhHCji_mOFV3poOLwuf3F_2bDIp9oFGcvH8ZOG7PK0JHChQ9MGrQgk8aae1Zs4FuSAaQXQ4LdivWGN_kcVSyvjDyhVBlCj8RfzIZGINw7DKQWcOTdIo2SU3zWwVWxtKv_b-xNR5C8IXgi4XZgN96eM2y1Qt8sNHmIIZ8_CpbjwMbpM4JbryJ7inqTIiijt17j84l9AoxS2yGvZUtDQ9bTHQZFI7NcNkWm0MGwThvCvTRnY-H6r9MUADVavPhzL2mLRRm_iYylvll-y9bg6Mjgi5DL1wq3dVFaKDnb6keI8XEUymDYwj7LlOq_VwJrGycEcKbtmT09cvCxvz0ifFSRtTH3Rl5hUG1cKn7O5mwzP9Y4ccxIa22I0O1e07fFkjeqdgwnM9B0=\"}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.865261+00', '2027-01-03 03:39:06.865261+00', 'encrypted row', NULL, NULL, NULL),
	(1, 'subscribe', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:06.893988+00', '2027-01-03 03:39:06.898701+00', 'member', NULL, '{"undone_with": "member"}', 'cbad6501823af85f'),
	(1, 'erase', '{"$":"tuple","v":[{"erased":0,"kept":{"encrypted":"holder","encrypted row":"holder","13b8feee-0a51-4257-b45c-4d5ea35730c0":"unfinished","member":"needed"},"row_deleted":false,"row_exists":true},["13b8feee-0a51-4257-b45c-4d5ea35730c0","encrypted","encrypted row"]]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.098866+00', '2027-01-03 03:39:07.522747+00', '01a2d9a1-27cf-7f37-b7fd-b9872123df86', NULL, NULL, 'b8f77f830e7df7b9'),
	(2, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.524313+00', '2027-01-03 03:39:07.524314+00', '01a2d9a1-27cf-7f37-b7fd-b9872123df86', NULL, NULL, NULL),
	(1, 'record', '"begin b"', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.620749+00', '2027-01-03 03:39:07.620901+00', 'child b', NULL, NULL, '9269597501a71857'),
	(1, 'record', '"begin c"', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.626374+00', '2027-01-03 03:39:07.626537+00', 'child c', NULL, NULL, '6cca5e38565c6f6b'),
	(1, 'record', '"begin d"', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.631277+00', '2027-01-03 03:39:07.631423+00', 'child d', NULL, NULL, 'ba77282e9c664621'),
	(1, 'record', '"begin e"', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.636871+00', '2027-01-03 03:39:07.637023+00', 'child e', NULL, NULL, 'b7cdbdfed5d14f74'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.673369+00', '2027-01-03 03:39:07.673369+00', 'child b', NULL, NULL, NULL),
	(4, 'record', '"end b"', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.674362+00', '2027-01-03 03:39:07.674446+00', 'child b', NULL, NULL, '3aaf5e16a3aff3a1'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.679119+00', '2027-01-03 03:39:07.67912+00', 'child d', NULL, NULL, NULL),
	(4, 'record', '"end d"', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.67998+00', '2027-01-03 03:39:07.680069+00', 'child d', NULL, NULL, 'd6365de68b2db311'),
	(7, 'durable.result', '"end b"', NULL, 'json', 'child b', 1, '2027-01-03 03:39:07.715401+00', '2027-01-03 03:39:07.715402+00', 'async parent', NULL, NULL, NULL),
	(1, 'record', '"write May"', NULL, 'json', NULL, 1, '2027-01-03 03:39:07.741653+00', '2027-01-03 03:39:07.741735+00', 'paused woken', NULL, NULL, '11767841d5fc6c6e'),
	(-536870912, 'durable.asyncio_timer', '{"alias": ":0/__aenter__(0.5).1", "until": 1798947548.2865124, "call": 1, "after": 0, "position": 0}', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.291216+00', '2027-01-03 03:39:08.291217+00', 'timed out step', ':0/__aenter__@time_out+3.1', NULL, NULL),
	(1, 'durable.given_up', '{"call": "step ''search''", "seconds": 0.503}', '{"type":"asyncio.exceptions:CancelledError","bases":["builtins:BaseException"],"whole":{"class":"asyncio.exceptions:CancelledError","args":[{"value":"\"the workflow cancelled step ''search''\""}],"state":{}},"lost":[],"message":"the workflow cancelled step ''search''","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"asyncio.exceptions.CancelledError: the workflow cancelled step ''search''\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:07.791021+00', '2027-01-03 03:39:08.293784+00', 'timed out step', NULL, NULL, NULL),
	(2, 'record', '"fall back"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.296679+00', '2027-01-03 03:39:08.296799+00', 'timed out step', NULL, NULL, '9784af77d467f56f'),
	(2, 'look_up', '"look up"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.305032+00', '2027-01-03 03:39:08.80634+00', 'cancelled step', NULL, NULL, '1d39fe641d39fe64'),
	(1, 'durable.given_up', '{"call": "step ''search''", "seconds": 0.504}', '{"type":"asyncio.exceptions:CancelledError","bases":["builtins:BaseException"],"whole":{"class":"asyncio.exceptions:CancelledError","args":[{"value":"\"the workflow cancelled step ''search''\""}],"state":{}},"lost":[],"message":"the workflow cancelled step ''search''","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"asyncio.exceptions.CancelledError: the workflow cancelled step ''search''\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:08.306242+00', '2027-01-03 03:39:08.810574+00', 'cancelled step', NULL, NULL, NULL),
	(3, 'record', '"give up"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.813372+00', '2027-01-03 03:39:08.813477+00', 'cancelled step', NULL, NULL, 'fb8981718a5dd0e8'),
	(5, 'durable.recv', '"c"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.828346+00', '2027-01-03 03:39:08.828346+00', 'one done', NULL, NULL, NULL),
	(9, 'record', '"invoice c"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.831883+00', '2027-01-03 03:39:08.831985+00', 'one done', NULL, NULL, 'b7508e936d9f8403'),
	(3, 'durable.recv', '"b"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.846721+00', '2027-01-03 03:39:08.846721+00', 'several done', NULL, NULL, NULL),
	(5, 'durable.recv', '"c"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.851869+00', '2027-01-03 03:39:08.851869+00', 'several done', NULL, NULL, NULL),
	(9, 'durable.recv', '"e"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.853827+00', '2027-01-03 03:39:08.853827+00', 'several done', NULL, NULL, NULL),
	(11, 'record', '"receipt 1"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.855584+00', '2027-01-03 03:39:08.855683+00', 'several done', NULL, NULL, '5e6bf97b1ed943d0'),
	(12, 'record', '"receipt 2"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.858729+00', '2027-01-03 03:39:08.858821+00', 'several done', NULL, NULL, '1fc8058dee3e6665'),
	(13, 'record', '"receipt 3"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.860903+00', '2027-01-03 03:39:08.860985+00', 'several done', NULL, NULL, 'a117cd457c84ec1e'),
	(1, 'durable.recv', '"a"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.890243+00', '2027-01-03 03:39:08.890243+00', 'one done', NULL, NULL, NULL),
	(10, 'record', '"invoice a"', NULL, 'json', NULL, 1, '2027-01-03 03:39:08.891975+00', '2027-01-03 03:39:08.892073+00', 'one done', NULL, NULL, '4cc5206873034402'),
	(-536870912, 'durable.asyncio_timer', '{"alias": ":0/__aenter__(0.5).1", "until": 1798947549.423494, "call": 2, "after": 0, "position": 0}', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.428394+00', '2027-01-03 03:39:09.428394+00', 'timer fired', ':0/__aenter__@sign+3.1', NULL, NULL),
	(1, 'durable.given_up', '{"call": "recv()", "seconds": 0.502}', '{"type":"asyncio.exceptions:CancelledError","bases":["builtins:BaseException"],"whole":{"class":"asyncio.exceptions:CancelledError","args":[{"value":"\"the workflow cancelled recv()\""}],"state":{}},"lost":[],"message":"the workflow cancelled recv()","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"asyncio.exceptions.CancelledError: the workflow cancelled recv()\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:08.927503+00', '2027-01-03 03:39:09.429996+00', 'timer fired', NULL, NULL, NULL),
	(3, 'record', '"expire lease"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.432065+00', '2027-01-03 03:39:09.43217+00', 'timer fired', NULL, NULL, '50e0808f044a24f6'),
	(-536870912, 'durable.asyncio_timer', '{"alias": ":0/__aenter__(3.6e+03).1", "until": 1798951149.4623835, "call": 2, "after": null, "position": 0}', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.466497+00', '2027-01-03 03:39:09.466497+00', 'timer due', ':0/__aenter__@sign+3.1', NULL, NULL),
	(-536870912, 'durable.asyncio_timer', '{"alias": ":0/__aenter__(3.2e+09).1", "until": 4952547549.470556, "call": 2, "after": null, "position": 0}', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.474033+00', '2027-01-03 03:39:09.474033+00', 'timer pending', ':0/__aenter__@sign+3.1', NULL, NULL),
	(1, 'record', '"open savings"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.478193+00', '2027-01-03 03:39:09.478287+00', 'keyed step', NULL, NULL, '646232432f9e6cfa'),
	(-2, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 1798950844.0086465, "failures": 1, "outages": 0, "step": "debit", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"debit savings\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"debit savings\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_repeats.py\\\", line 24, in debit\\n    perform(f\\\"debit {account}\\\")\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: debit savings\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.483573+00', '2027-01-03 03:39:09.483574+00', 'keyed step', NULL, '{"step": "debit", "key": null}', '257965fa1103d56c'),
	(1, 'durable.send', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.491716+00', '2027-01-03 03:39:09.491717+00', '01a2d9a1-3109-7ff1-8068-b6bac43c94cb', NULL, '{"calls": ["84925934a4ba670047f6"], "digest": "e0597deaa53d2c2e", "skipped": []}', NULL),
	(1, 'durable.enqueue_task', '"dispatcher-1"', NULL, 'json', 'dispatcher-1', 1, '2027-01-03 03:39:09.499816+00', '2027-01-03 03:39:09.499817+00', 'dispatcher', NULL, '{"keys": ["dfde921d055f2ff5dfb6"], "name": "tests.releases.stored_repeats.pack"}', NULL),
	(2, 'durable.enqueue', '"dispatcher-2"', NULL, 'json', 'dispatcher-2', 1, '2027-01-03 03:39:09.505587+00', '2027-01-03 03:39:09.505588+00', 'dispatcher', NULL, '{"keys": ["9639b63a0121a903fa2c"], "name": "stored.hold_turn"}', NULL),
	(1, 'durable.recv', '"letter"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.517261+00', '2027-01-03 03:39:09.517261+00', 'listener', NULL, NULL, NULL);
INSERT INTO public.durable_step_output VALUES
	(1, 'record', '"begin box"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.522709+00', '2027-01-03 03:39:09.522787+00', 'dispatcher-2', NULL, NULL, '46a626dbb7a95d6a'),
	(-1, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.555119+00', '2027-01-03 03:39:09.555119+00', 'waiting after tasks', NULL, '{"step": "book", "key": "/arrange.1:1"}', '00f5543207ef7100'),
	(1, 'book', '"book flight"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.554678+00', '2027-01-03 03:39:09.556201+00', 'waiting after tasks', '/arrange.1:1', NULL, '00f5543207ef7100'),
	(-2, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.55736+00', '2027-01-03 03:39:09.557361+00', 'waiting after tasks', NULL, '{"step": "book", "key": "/arrange.2:1"}', '74b492ba2d39f78b'),
	(2, 'book', '"book hotel"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.557175+00', '2027-01-03 03:39:09.558817+00', 'waiting after tasks', '/arrange.2:1', NULL, '74b492ba2d39f78b'),
	(-1, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.567646+00', '2027-01-03 03:39:09.567646+00', 'woken after tasks', NULL, '{"step": "book", "key": "/arrange.1:1"}', 'b04912b3da2f15ed'),
	(1, 'book', '"book flight"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.567308+00', '2027-01-03 03:39:09.56862+00', 'woken after tasks', '/arrange.1:1', NULL, 'b04912b3da2f15ed'),
	(-2, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.569804+00', '2027-01-03 03:39:09.569805+00', 'woken after tasks', NULL, '{"step": "book", "key": "/arrange.2:1"}', '023b575fb2d11bfb'),
	(2, 'book', '"book hotel"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.569542+00', '2027-01-03 03:39:09.570657+00', 'woken after tasks', '/arrange.2:1', NULL, '023b575fb2d11bfb'),
	(3, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.601716+00', '2027-01-03 03:39:09.601716+00', 'woken after tasks', ':1', NULL, NULL),
	(-5, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.603848+00', '2027-01-03 03:39:09.603848+00', 'woken after tasks', NULL, '{"step": "book", "key": ":3"}', '1d431c2f358c66af'),
	(5, 'book', '"book taxi"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.603713+00', '2027-01-03 03:39:09.605063+00', 'woken after tasks', ':3', NULL, '1d431c2f358c66af'),
	(-1, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.610198+00', '2027-01-03 03:39:09.610198+00', 'waiting after blocks', NULL, '{"step": "book", "key": "=flight:1"}', '06bb3af2fb3325ac'),
	(1, 'book', '"book flight"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.610291+00', '2027-01-03 03:39:09.611684+00', 'waiting after blocks', '=flight:1', NULL, '06bb3af2fb3325ac'),
	(-2, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.613505+00', '2027-01-03 03:39:09.613505+00', 'waiting after blocks', NULL, '{"step": "book", "key": "=hotel:1"}', '6b9b466c454b2db2'),
	(2, 'book', '"book hotel"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.613354+00', '2027-01-03 03:39:09.61495+00', 'waiting after blocks', '=hotel:1', NULL, '6b9b466c454b2db2'),
	(-1, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.61973+00', '2027-01-03 03:39:09.61973+00', 'woken after blocks', NULL, '{"step": "book", "key": "=flight:1"}', '1d146e484e4b13c3'),
	(1, 'book', '"book flight"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.619872+00', '2027-01-03 03:39:09.621358+00', 'woken after blocks', '=flight:1', NULL, '1d146e484e4b13c3'),
	(-2, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.623284+00', '2027-01-03 03:39:09.623284+00', 'woken after blocks', NULL, '{"step": "book", "key": "=hotel:1"}', '7e4e4698b238b890'),
	(2, 'book', '"book hotel"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.6231+00', '2027-01-03 03:39:09.624858+00', 'woken after blocks', '=hotel:1', NULL, '7e4e4698b238b890'),
	(3, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.659164+00', '2027-01-03 03:39:09.659164+00', 'woken after blocks', ':1', NULL, NULL),
	(-5, 'durable.retries', '{"is_first_attempt": true, "until": 0, "errors": []}', NULL, 'json', NULL, 0, '2027-01-03 03:39:09.661097+00', '2027-01-03 03:39:09.661097+00', 'woken after blocks', NULL, '{"step": "book", "key": ":3"}', 'ae8ee2499ee509ed'),
	(5, 'book', '"book taxi"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.66072+00', '2027-01-03 03:39:09.662315+00', 'woken after blocks', ':3', NULL, 'ae8ee2499ee509ed'),
	(1, 'record', '"load prices"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.670121+00', '2027-01-03 03:39:09.670212+00', 'failed agather', NULL, NULL, 'b5efad0fcf61ddc1'),
	(2, 'record', '"load customers"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.671467+00', '2027-01-03 03:39:09.671547+00', 'failed agather', NULL, NULL, 'a15477dec009c256'),
	(3, 'durable.enqueue', '"failed agather-3"', NULL, 'json', 'failed agather-3', 1, '2027-01-03 03:39:09.677108+00', '2027-01-03 03:39:09.67711+00', 'failed agather', NULL, '{"keys": ["ceeb61823f9f451c3b8d"], "name": "stored.bill"}', NULL),
	(4, 'durable.enqueue', '"failed agather-4"', NULL, 'json', 'failed agather-4', 1, '2027-01-03 03:39:09.681463+00', '2027-01-03 03:39:09.681464+00', 'failed agather', NULL, '{"keys": ["dfdb2b0e2e0f774edca3"], "name": "stored.bill"}', NULL),
	(5, 'durable.enqueue', '"failed agather-5"', NULL, 'json', 'failed agather-5', 1, '2027-01-03 03:39:09.686428+00', '2027-01-03 03:39:09.686429+00', 'failed agather', NULL, '{"keys": ["e5e5bfe73108bae83c86"], "name": "stored.bill"}', NULL),
	(1, 'needs_approval', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.707242+00', '2027-01-03 03:39:09.707339+00', 'failed agather-3', NULL, NULL, 'deb2d493deb2d493'),
	(1, 'needs_approval', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.71476+00', '2027-01-03 03:39:09.71485+00', 'failed agather-4', NULL, NULL, 'd6b149cdd6b149cd'),
	(1, 'needs_approval', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.723042+00', '2027-01-03 03:39:09.723131+00', 'failed agather-5', NULL, NULL, '44ace26c44ace26c'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.765351+00', '2027-01-03 03:39:09.765351+00', 'failed agather-3', NULL, NULL, NULL),
	(4, 'record', '"bill a"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.766868+00', '2027-01-03 03:39:09.76696+00', 'failed agather-3', NULL, NULL, '37779f1516a9db8a'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.792806+00', '2027-01-03 03:39:09.792806+00', 'failed agather-5', NULL, NULL, NULL),
	(4, 'record', '"bill c"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.794331+00', '2027-01-03 03:39:09.794423+00', 'failed agather-5', NULL, NULL, 'ed564534e4b0af5a'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.839663+00', '2027-01-03 03:39:09.839663+00', 'failed agather-4', NULL, NULL, NULL),
	(4, 'record', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:09.841694+00', '2027-01-03 03:39:09.842096+00', 'failed agather-4', NULL, NULL, 'fa4c03c1b2d46969'),
	(6, 'durable.result', '"bill a"', NULL, 'json', 'failed agather-3', 1, '2027-01-03 03:39:09.861886+00', '2027-01-03 03:39:09.861886+00', 'failed agather', NULL, NULL, NULL),
	(7, 'durable.result', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 55, in bill\n    return await record.acall(f\"bill {customer}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n","beside":{}}', 'json', 'failed agather-4', 1, '2027-01-03 03:39:09.861916+00', '2027-01-03 03:39:09.861916+00', 'failed agather', NULL, NULL, NULL),
	(8, 'durable.result', '"bill c"', NULL, 'json', 'failed agather-5', 1, '2027-01-03 03:39:09.861928+00', '2027-01-03 03:39:09.861928+00', 'failed agather', NULL, NULL, NULL),
	(1, 'durable.enqueue', '"failed last-1"', NULL, 'json', 'failed last-1', 1, '2027-01-03 03:39:09.896887+00', '2027-01-03 03:39:09.896888+00', 'failed last', NULL, '{"keys": ["ceeb61823f9f451c3b8d"], "name": "stored.bill"}', NULL),
	(3, 'durable.enqueue', '"failed last-3"', NULL, 'json', 'failed last-3', 1, '2027-01-03 03:39:09.89961+00', '2027-01-03 03:39:09.899611+00', 'failed last', NULL, '{"keys": ["dfdb2b0e2e0f774edca3"], "name": "stored.bill"}', NULL),
	(5, 'durable.enqueue', '"failed last-5"', NULL, 'json', 'failed last-5', 1, '2027-01-03 03:39:09.902158+00', '2027-01-03 03:39:09.902159+00', 'failed last', NULL, '{"keys": ["e5e5bfe73108bae83c86"], "name": "stored.bill"}', NULL),
	(1, 'needs_approval', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.917674+00', '2027-01-03 03:39:09.917776+00', 'failed last-1', NULL, NULL, 'cca47ab5cca47ab5'),
	(1, 'needs_approval', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.925019+00', '2027-01-03 03:39:09.925107+00', 'failed last-3', NULL, NULL, 'b52a55e8b52a55e8'),
	(1, 'needs_approval', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.932707+00', '2027-01-03 03:39:09.932798+00', 'failed last-5', NULL, NULL, '21ded73c21ded73c'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.972296+00', '2027-01-03 03:39:09.972297+00', 'failed last-1', NULL, NULL, NULL),
	(4, 'record', '"bill a"', NULL, 'json', NULL, 1, '2027-01-03 03:39:09.973875+00', '2027-01-03 03:39:09.973965+00', 'failed last-1', NULL, NULL, '7841caa65081d3e7'),
	(2, 'durable.result', '"bill a"', NULL, 'json', 'failed last-1', 1, '2027-01-03 03:39:09.99063+00', '2027-01-03 03:39:09.990631+00', 'failed last', NULL, NULL, NULL),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.016939+00', '2027-01-03 03:39:10.01694+00', 'failed last-5', NULL, NULL, NULL),
	(4, 'record', '"bill c"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.018523+00', '2027-01-03 03:39:10.018613+00', 'failed last-5', NULL, NULL, '02e2076504ed058c'),
	(6, 'durable.result', '"bill c"', NULL, 'json', 'failed last-5', 1, '2027-01-03 03:39:10.042274+00', '2027-01-03 03:39:10.042276+00', 'failed last', NULL, NULL, NULL),
	(4, 'record', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:10.086337+00', '2027-01-03 03:39:10.086894+00', 'failed last-3', NULL, NULL, '660ac2aab526a975'),
	(4, 'durable.result', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 55, in bill\n    return await record.acall(f\"bill {customer}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n","beside":{}}', 'json', 'failed last-3', 1, '2027-01-03 03:39:10.109235+00', '2027-01-03 03:39:10.109236+00', 'failed last', NULL, NULL, NULL),
	(1, 'durable.enqueue', '"failed early-1"', NULL, 'json', 'failed early-1', 1, '2027-01-03 03:39:10.143797+00', '2027-01-03 03:39:10.143798+00', 'failed early', NULL, '{"keys": ["ceeb61823f9f451c3b8d"], "name": "stored.bill"}', NULL),
	(3, 'durable.enqueue', '"failed early-3"', NULL, 'json', 'failed early-3', 1, '2027-01-03 03:39:10.146078+00', '2027-01-03 03:39:10.146078+00', 'failed early', NULL, '{"keys": ["dfdb2b0e2e0f774edca3"], "name": "stored.bill"}', NULL),
	(5, 'durable.enqueue', '"failed early-5"', NULL, 'json', 'failed early-5', 1, '2027-01-03 03:39:10.148096+00', '2027-01-03 03:39:10.148096+00', 'failed early', NULL, '{"keys": ["e5e5bfe73108bae83c86"], "name": "stored.bill"}', NULL),
	(1, 'needs_approval', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.163852+00', '2027-01-03 03:39:10.163973+00', 'failed early-1', NULL, NULL, '79fdd3dd79fdd3dd'),
	(1, 'needs_approval', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.172659+00', '2027-01-03 03:39:10.172748+00', 'failed early-3', NULL, NULL, '24f66c1a24f66c1a'),
	(1, 'needs_approval', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.18509+00', '2027-01-03 03:39:10.185207+00', 'failed early-5', NULL, NULL, '8a559a9f8a559a9f'),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.225645+00', '2027-01-03 03:39:10.225645+00', 'failed early-1', NULL, NULL, NULL),
	(4, 'record', '"bill a"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.22734+00', '2027-01-03 03:39:10.227437+00', 'failed early-1', NULL, NULL, '32c529ef301212e9'),
	(2, 'durable.result', '"bill a"', NULL, 'json', 'failed early-1', 1, '2027-01-03 03:39:10.244567+00', '2027-01-03 03:39:10.244569+00', 'failed early', NULL, NULL, NULL),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.270706+00', '2027-01-03 03:39:10.270707+00', 'failed early-3', NULL, NULL, NULL),
	(4, 'record', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:10.272748+00', '2027-01-03 03:39:10.273144+00', 'failed early-3', NULL, NULL, '45b701d95e9f5226'),
	(4, 'durable.result', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 55, in bill\n    return await record.acall(f\"bill {customer}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n","beside":{}}', 'json', 'failed early-3', 1, '2027-01-03 03:39:10.292653+00', '2027-01-03 03:39:10.292654+00', 'failed early', NULL, NULL, NULL),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.322935+00', '2027-01-03 03:39:10.322935+00', 'failed early-5', NULL, NULL, NULL),
	(4, 'record', '"bill c"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.324695+00', '2027-01-03 03:39:10.32479+00', 'failed early-5', NULL, NULL, 'ff40b7c2584dc2fa'),
	(1, 'durable.recv', '"invitation"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.389224+00', '2027-01-03 03:39:10.389224+00', 'guest x', NULL, NULL, NULL),
	(1, 'record', '"greet x"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.392509+00', '2027-01-03 03:39:10.392593+00', '01a2d9a1-3488-7150-b288-7b08c4ef7468-2', NULL, NULL, 'e9ba30670963299c'),
	(-536870911, 'durable.earlier_calls', '{"calls": [[["4f228d1a73b2595b8a07"], "844c21c29310ca88", "true", "json"]], "runs": {"a467d690e0f48122ee88": "01a2d9a1-3488-7150-b288-7b08c4ef7468-2"}}', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.400218+00', '2027-01-03 03:39:10.400218+00', '01a2d9a1-3488-7150-b288-7b08c4ef7468', NULL, '{"reach": 2, "patches": []}', NULL),
	(1, 'durable.send', 'true', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.402357+00', '2027-01-03 03:39:10.402357+00', '01a2d9a1-3488-7150-b288-7b08c4ef7468', NULL, '{"calls": ["0636a913c7830d92ce2a"], "digest": "844c21c29310ca88", "skipped": []}', NULL),
	(2, 'durable.enqueue', '"01a2d9a1-3488-7150-b288-7b08c4ef7468-2.2"', NULL, 'json', '01a2d9a1-3488-7150-b288-7b08c4ef7468-2.2', 1, '2027-01-03 03:39:10.416458+00', '2027-01-03 03:39:10.416459+00', '01a2d9a1-3488-7150-b288-7b08c4ef7468', NULL, '{"keys": ["1a224ee9d27a46c72a5b"], "name": "stored.greet"}', NULL),
	(1, 'durable.recv', '"invitation"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.441754+00', '2027-01-03 03:39:10.441754+00', 'guest y', NULL, NULL, NULL),
	(1, 'record', '"greet y"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.44841+00', '2027-01-03 03:39:10.448559+00', '01a2d9a1-3488-7150-b288-7b08c4ef7468-2.2', NULL, NULL, '6ece43f75a3faf52'),
	(1, 'issue', '[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Invoice",{"customer":"Cem","items":[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"1.10"},"quantity":1,"__given__":["price"]}]},{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"2"},"quantity":3,"__given__":["price","quantity"]}]}],"issued_at":{"$":"datetime","v":"2026-01-02T03:04:05+00:00"},"url":{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},"file":{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},"_copies":2,"__given__":["customer","file","issued_at","items","note","url"],"__extra__":{"note":"urgent"}}]},{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},{"$":"durable.path","v":["PureWindowsPath","C:\\invoices\\7.pdf"]}]', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.595884+00', '2027-01-03 03:39:10.596132+00', 'unpaid invoice', NULL, NULL, '9e49392f5b975822'),
	(2, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.598003+00', '2027-01-03 03:39:10.598003+00', 'unpaid invoice', NULL, NULL, NULL),
	(1, 'record', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"milk failed\""}],"state":{}},"lost":[],"message":"milk failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: milk failed\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:10.633037+00', '2027-01-03 03:39:10.633473+00', 'restock failed', '/order.1:1', NULL, 'daec44575563933f'),
	(2, 'record', '"tea failed"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.63575+00', '2027-01-03 03:39:10.635835+00', 'restock failed', '/order.2:1', NULL, 'e880bb034205c968'),
	(3, 'record', '"rice failed"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.637642+00', '2027-01-03 03:39:10.637712+00', 'restock failed', '/order.3:1', NULL, '198797232fc33551'),
	(2, 'record', '"tea retried"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.65128+00', '2027-01-03 03:39:10.651364+00', 'restock retried', '/order.2:1', NULL, 'e03ab643b3f620b9'),
	(3, 'record', '"rice retried"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.653205+00', '2027-01-03 03:39:10.653274+00', 'restock retried', '/order.3:1', NULL, '3b67bbb077c85a26'),
	(2, 'record', '"tea replayed"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.66917+00', '2027-01-03 03:39:10.669258+00', 'restock replayed', '/order.2:1', NULL, 'b2ed12df764f14f5'),
	(3, 'record', '"rice replayed"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.671557+00', '2027-01-03 03:39:10.671628+00', 'restock replayed', '/order.3:1', NULL, 'ac3ffe93eb2a0a30'),
	(4, 'record', '"milk replayed"', NULL, 'json', NULL, 1, '2027-01-03 03:39:10.71163+00', '2027-01-03 03:39:10.711729+00', 'restock replayed', '/order.1:1', NULL, 'dbc32bf75faa86fb'),
	(1, 'read_schema', '"acme"', NULL, 'json', NULL, 1, '2027-01-03 03:39:12.296754+00', '2027-01-03 03:39:12.298391+00', 'tenant acme', NULL, NULL, '2e6945af2e6945af'),
	(1, 'read_schema', '"gone"', NULL, 'json', NULL, 1, '2027-01-03 03:39:12.329207+00', '2027-01-03 03:39:12.33021+00', 'tenant gone', NULL, NULL, '26d8454726d84547'),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''succeeded'']"}', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.527703+00', '2027-01-03 03:39:14.529928+00', 'celery succeeded', NULL, NULL, NULL),
	(1, 'attempt', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{}}', 'json', NULL, 1, '2027-01-03 03:39:14.54591+00', '2027-01-03 03:39:14.548619+00', 'celery failed', NULL, NULL, NULL),
	(-1, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.576314+00', '2027-01-03 03:39:14.576314+00', 'celery retrying', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''retrying'')","due":1798951154.567536,"delay":0,"next":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":"2027-01-03T04:39:14.567536+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"celery retrying","parent_id":"celery retrying","argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","origin":"gen7246@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.566758+00', '2027-01-03 03:39:14.577471+00', 'celery retrying', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''link 1'']"}', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.58374+00', '2027-01-03 03:39:14.585627+00', '66b2ac0b-ace7-4edc-802b-27b2acbaee8b', NULL, NULL, NULL),
	(-1, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.600961+00', '2027-01-03 03:39:14.600961+00', 'de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''member 1'')","due":1798951154.592274,"delay":0,"next":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9","shadow":null,"eta":"2027-01-03T04:39:14.592274+00:00","expires":null,"group":"a2cbfb6e-13a1-445a-9113-f408f36d0853","group_index":0,"retries":1,"timelimit":[null,null],"root_id":"de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9","parent_id":"de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9","argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","origin":"gen7246@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","group_id":"a2cbfb6e-13a1-445a-9113-f408f36d0853"},"subtask_type":null,"immutable":false}}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.592052+00', '2027-01-03 03:39:14.602317+00', 'de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''member 2'']"}', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.607673+00', '2027-01-03 03:39:14.608858+00', '2f90341f-6bad-44d0-8c00-1a351c776fa6', NULL, NULL, NULL),
	(1, 'report', 'null', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.624639+00', '2027-01-03 03:39:14.644987+00', 'b574f8aa-4648-4f80-b1e7-81b948f5bdbd', NULL, NULL, '8432ebc18fee135d'),
	(-1, 'durable.retries', '{"why": null, "extra_attempts": 0, "until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.656032+00', '2027-01-03 03:39:14.656032+00', 'bdb9a1de-fb04-4ac9-9806-8616234d0c99', NULL, NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''link 2'')","due":1798951154.648982,"delay":0,"next":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"bdb9a1de-fb04-4ac9-9806-8616234d0c99","shadow":null,"eta":"2027-01-03T04:39:14.648982+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"66b2ac0b-ace7-4edc-802b-27b2acbaee8b","parent_id":"66b2ac0b-ace7-4edc-802b-27b2acbaee8b","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"bdb9a1de-fb04-4ac9-9806-8616234d0c99","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","origin":"gen7246@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0"},"subtask_type":null,"immutable":false}],"chord":null}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2027-01-03 03:39:14.648504+00', '2027-01-03 03:39:14.657136+00', 'bdb9a1de-fb04-4ac9-9806-8616234d0c99', NULL, NULL, NULL);
INSERT INTO public.durable_stream_entry VALUES
	(' durable.log', 1358041279009436, 0, '["INFO",null,"Received the piano"]', 'json', false, '2027-01-03 03:38:52.931244+00', 'logged'),
	(' durable.log', 40109780086077189, 0, '["WARNING","weigh","The piano is too heavy"]', 'json', false, '2027-01-03 03:38:52.934634+00', 'logged'),
	(' durable.log', 60722901788543799, 0, '["INFO",null,"Waiting for a courier"]', 'json', false, '2027-01-03 03:38:52.934862+00', 'logged'),
	('log', 0, 2, '"step"', 'json', false, '2027-01-03 03:39:05.554946+00', 'step'),
	('log', 0, 2, '"nothing"', 'json', false, '2027-01-03 03:39:05.694033+00', 'parked'),
	('log', 0, 2, '"nothing"', 'json', false, '2027-01-03 03:39:05.832218+00', 'nothing'),
	('log', 0, 2, '"time"', 'json', false, '2027-01-03 03:39:05.859111+00', 'time'),
	('log', 0, 2, '"message"', 'json', false, '2027-01-03 03:39:05.875998+00', 'message'),
	('log', 0, 2, '"timeout"', 'json', false, '2027-01-03 03:39:05.890419+00', 'timeout'),
	('log', 0, 2, '"children"', 'json', false, '2027-01-03 03:39:05.904865+00', 'children'),
	('log', 0, 2, '"event"', 'json', false, '2027-01-03 03:39:05.919221+00', 'event'),
	('log', 0, 2, '"retry"', 'json', false, '2027-01-03 03:39:05.933011+00', 'retry'),
	('log', 1, 11, NULL, 'json', true, '2027-01-03 03:39:06.015726+00', 'nothing'),
	('log', 0, 2, '"nothing"', 'json', false, '2027-01-03 03:39:05.832218+00', 'forked'),
	('durable.selection:01a2d9a1-2604-71b5-a784-7f405b04b2e4', 0, 0, '[11, 12, 13, 14, 15]', 'json', false, '2027-01-03 03:39:06.630284+00', 'selected'),
	('durable.selection:01a2d9a1-2678-73dc-ad26-d2f3b5842d7d', 0, 0, '[16, 17, 18, 19, 20]', 'json', false, '2027-01-03 03:39:06.747257+00', 'selected later');
INSERT INTO public.durable_turn VALUES
	('ordered 1', 'limit account', 'current', 45, NULL),
	('followed', 'deduplication shopfollowed', 'current', 51, NULL),
	('ordered 2', 'limit account', 'waiting', 47, NULL),
	('ordered 3', 'limit account', 'waiting', 49, NULL),
	('01a2d9a1-260e-7119-b62e-f829da5e71db', 'deduplication shopa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc', 'current', 79, NULL),
	('01a2d9a1-2610-7203-a06e-6f902a762988', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'current', 81, NULL),
	('replacement', 'deduplication shopreplaced', 'current', 87, NULL),
	('01a2d9a1-2663-792b-b48c-f944110d835a', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'waiting', 83, NULL),
	('follower', 'deduplication shopfollowed', 'waiting', 85, NULL),
	('374d7a1e-3ea0-4c60-87b5-431172af541f', 'run 374d7a1e-3ea0-4c60-87b5-431172af541f', 'current', 90, NULL),
	('cdf49b73-cdb5-4cea-ac49-b33690d6ddd5', 'run 374d7a1e-3ea0-4c60-87b5-431172af541f', 'waiting', -4611686018427387812, NULL);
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
	(15, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'f5cba1ebc90c3a026745', 'gAAAAABrOcLjUKaBexD4TkwGVS66GxQxBK_7wqDQ4qwh6nSa5BmeRzd93Wc3l162-NpLpUZ2yK2-3XiNs1G6WvsX4Do_8SOZBJrxt8_S9Hw8MYR-tMMfSQqAL02L2y9XtPpEqHnYS80x', 'stored', 'encrypted', 'encrypted-1-97488fba'),
	(16, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'bb6cf5b31226da888a0d', 'gAAAAABrOcLjs6LE4xhntKqFRDpqtCGVTdXR2CkhM2ii-VLK4CGqU8xIoBwqcuOVXpG5KNwuzVtMw3Ln25dC2cgKQGFKhzXOVXfP9EL9hIswJSKRc16DYcmbwZslgGGM0Ot1CuSJHmRLSL59-L0qruUJqNxZ9B4Z0i-2QB-nyvadro7-1SGY-6XjUH9BIA0TS-Mcop6rd1Ey', 'stored', 'encrypted row', 'encrypted row-1-97488fba'),
	(17, 1, 'subscribe', 'tests.releases.stored_erasure:unsubscribe', '00b62a0ab6347d651232', '{"args":[{"$":"model.lazy","v":["testapp.Customer",{"$":"uuid","v":"00000000-0000-0000-0000-000000000002"},"default"]}],"kwargs":{}}', 'json', 'member', 'member-1-f40fd562');
INSERT INTO public.durable_workflow_status VALUES
	('01a2d9a0-e4aa-7429-a3b1-e92b6b08412a', 'tests.releases.stored_workers.resize', 'SUCCESS', 'workers', 0, DEFAULT, 1, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 2, NULL, NULL, '2027-01-03 03:38:49.900393+00', '2027-01-03 03:38:52.942364+00', NULL, NULL, '2027-01-03 03:38:52.926566+00', '2027-01-03 03:38:52.942364+00', NULL, NULL, NULL, NULL, '{"args":["portrait"],"kwargs":{}}', '"resize portrait"', NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}}', false, NULL, NULL, NULL, NULL, 'b3d3f7ac-28e0-4e98-8cdd-9523c398471f', NULL, NULL, NULL, '[{"at": "2027-01-03T03:38:52.870206+00:00", "event": "recover", "worker": "released:6975", "started_at": "2027-01-03T03:38:52.19276+00:00", "heartbeat_at": "2027-01-03T03:38:52.174262+00:00"}]', NULL),
	('logged', 'stored.deliver', 'WAITING', 'workers', 0, DEFAULT, 2, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 2, '2027-01-03 03:38:52.233167+00', '2027-01-03 03:38:52.952476+00', NULL, NULL, '2027-01-03 03:38:52.925406+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["piano"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b3d3f7ac-28e0-4e98-8cdd-9523c398471f', NULL, NULL, NULL, NULL, NULL),
	('sched-often-2027-01-03T03:38:54Z', 'stored.report', 'SUCCESS', 'default', 7, DEFAULT, 3, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:38:54.035126+00', '2027-01-03 03:38:54.093826+00', NULL, NULL, '2027-01-03 03:38:54.080487+00', '2027-01-03 03:38:54.093826+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', '{"$":"tuple","v":[{"$":"decimal","v":"1.10"},{"$":"datetime","v":"2027-01-03T03:38:54+00:00"}]}', NULL, 'json', NULL, NULL, 'often', '{}', '{"occurrence": "2027-01-03T03:38:54Z"}', false, NULL, NULL, NULL, NULL, '5b785433-3e14-4f84-b628-e099b972d8f1', NULL, NULL, NULL, NULL, NULL),
	('celery held', 'stored.remind', 'ENQUEUED', 'celery-payments', 0, DEFAULT, 4, 4, 4, '869', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:38:55.886762+00', '2027-01-03 03:38:55.886762+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["held"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.remind","id":"celery held","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery held","parent_id":null,"argsrepr":"[''held'']","kwargsrepr":"{}","origin":"gen7086@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery held","reply_to":"d4b9af92-dce5-3a02-a79f-d455a75d4cef","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-payments"},"priority":0},"queue":"celery-payments","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery cut off', 'stored.transfer', 'PENDING', 'celery-payments', 0, DEFAULT, 5, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, 'bc91b9e9-a400-25c8-2242-c2626d26f6ab', 5, '2027-01-03 03:38:55.894133+00', '2027-01-03 03:38:56.394431+00', NULL, NULL, '2027-01-03 03:38:56.394431+00', NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["cut off"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.transfer","id":"celery cut off","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery cut off","parent_id":null,"argsrepr":"[''cut off'']","kwargsrepr":"{}","origin":"gen7086@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery cut off","reply_to":"d4b9af92-dce5-3a02-a79f-d455a75d4cef","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-payments"},"priority":0},"queue":"celery-payments","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "begun": "celery cut off/0/1", "min_format": 6, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, '987581df-06a7-4c05-971b-5c0021ae2d3a', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery not begun', 'stored.transfer', 'DELAYED', 'celery-payments', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:38:56.433138+00', '2027-01-03 03:38:56.433138+00', '2027-01-03 03:39:56.422277+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["not begun"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.transfer","id":"celery not begun","shadow":null,"eta":"2027-01-03T03:39:56.422277+00:00","expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery cut off","parent_id":"celery cut off","argsrepr":"[''not begun'']","kwargsrepr":"{}","origin":"gen7086@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery not begun","reply_to":"1c06ea71-7ff7-35d6-9892-5cd0f7a7ac2c","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-payments"},"priority":0},"queue":"celery-payments","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{"sent_by": "celery cut off-1-c7ce66d0"}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('fails', 'stored.fails', 'ERROR', 'default', 0, DEFAULT, 20, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:05.780945+00', '2027-01-03 03:39:05.959812+00', NULL, NULL, '2027-01-03 03:39:05.814924+00', '2027-01-03 03:39:05.959812+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 149, in fails\n    declines(\"final\")\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{"origin":{"steps":[2],"then":2,"certain":[2]}}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('event', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 17, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 18, '2027-01-03 03:39:05.775424+00', '2027-01-03 03:39:06.060075+00', NULL, NULL, '2027-01-03 03:39:06.003721+00', NULL, NULL, NULL, NULL, 'any', '{"args":["event"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"event child word","run child"}', NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('retry', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 18, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 19, '2027-01-03 03:39:05.777062+00', '2027-01-03 03:39:06.067987+00', NULL, NULL, '2027-01-03 03:39:06.004201+00', NULL, NULL, NULL, '2027-01-03 04:38:23.510812+00', NULL, '{"args":["retry"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('celery redelivered', 'stored.survive', 'ENQUEUED', 'celery-redelivery', 0, DEFAULT, 8, 8, 8, '904', NULL, NULL, NULL, DEFAULT, NULL, NULL, 2, 1, 0, NULL, NULL, '2027-01-03 03:38:58.057123+00', '2027-01-03 03:39:03.385165+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen7102@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"6a4e64f0-9753-3858-8154-ce0042c93244","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"billiard.exceptions:WorkerLostError","bases":["builtins:Exception"],"whole":{"class":"billiard.exceptions:WorkerLostError","args":[{"value":"\"The task''s process exited unexpectedly with exit code -9.\""}],"state":{}},"lost":[],"message":"The task''s process exited unexpectedly with exit code -9.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}", "ended_at": "2027-01-03T03:39:00.255889+00:00", "executor": "f683a68a-eb14-469a-951f-a10682a48080", "started_at": "2027-01-03T03:38:58.616561+00:00"}, {"error": "{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}", "ended_at": "2027-01-03T03:39:01.372238+00:00", "executor": "f683a68a-eb14-469a-951f-a10682a48080", "started_at": "2027-01-03T03:39:01.284062+00:00"}]', 'f683a68a-eb14-469a-951f-a10682a48080', NULL, NULL, NULL, NULL, '2027-01-03 03:39:03.369554+00'),
	('step-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 10, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.589484+00', '2027-01-03 03:39:05.613302+00', NULL, NULL, '2027-01-03 03:39:05.605443+00', '2027-01-03 03:39:05.613302+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'step', NULL, NULL, '8d3bd8e2-2fe6-4110-8633-490308b8eecc', NULL, NULL, NULL, NULL, NULL),
	('step', 'stored.everything', 'PENDING', 'default', 0, DEFAULT, 9, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, 'f66a22dc-6ee5-cf67-b300-ecb9220e0a9f', 8, '2027-01-03 03:39:03.48162+00', '2027-01-03 03:39:05.616315+00', NULL, NULL, '2027-01-03 03:39:05.616315+00', NULL, NULL, NULL, NULL, NULL, '{"args":["step"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, '8d3bd8e2-2fe6-4110-8633-490308b8eecc', NULL, NULL, NULL, '8d3bd8e2-2fe6-4110-8633-490308b8eecc', NULL, NULL, NULL, NULL, NULL),
	('parked', 'stored.everything', 'MAX_RECOVERY_ATTEMPTS_EXCEEDED', 'default', 0, DEFAULT, 11, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 3, NULL, NULL, '2027-01-03 03:39:05.642474+00', '2027-01-03 03:39:05.742472+00', NULL, NULL, '2027-01-03 03:39:05.737018+00', '2027-01-03 03:39:05.742473+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowParked","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowParked","args":[{"value":"\"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\""}],"state":{"workflow_id":{"value":"\"parked\""}}},"lost":[],"message":"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowParked: run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '23360559-8809-4def-8f84-5a4e3d1a8a2c', NULL, NULL, NULL, '[{"at": "2027-01-03T03:39:05.70386+00:00", "event": "recover", "worker": "released:6936", "started_at": "2027-01-03T03:39:05.679693+00:00", "heartbeat_at": "2027-01-03T03:39:05.64628+00:00"}, {"at": "2027-01-03T03:39:05.72769+00:00", "event": "recover", "worker": "released:6936", "started_at": "2027-01-03T03:39:05.713166+00:00", "heartbeat_at": "2027-01-03T03:39:05.64628+00:00"}]', NULL),
	('limited 1', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 22, NULL, NULL, NULL, NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.787343+00', '2027-01-03 03:39:05.981192+00', NULL, NULL, '2027-01-03 03:39:05.973576+00', '2027-01-03 03:39:05.981192+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('time', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 13, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 14, '2027-01-03 03:39:05.768185+00', '2027-01-03 03:39:06.025011+00', NULL, NULL, '2027-01-03 03:39:06.004281+00', NULL, NULL, NULL, '2027-01-03 04:39:06.022636+00', NULL, '{"args":["time"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('message', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 14, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 15, '2027-01-03 03:39:05.769821+00', '2027-01-03 03:39:06.030332+00', NULL, NULL, '2027-01-03 03:39:06.00431+00', NULL, NULL, NULL, NULL, 'message go', '{"args":["message"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('timeout', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 15, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 16, '2027-01-03 03:39:05.771785+00', '2027-01-03 03:39:06.039321+00', NULL, NULL, '2027-01-03 03:39:06.004337+00', NULL, NULL, NULL, '2027-01-03 04:39:06.037057+00', 'message never', '{"args":["timeout"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('children', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 16, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 17, '2027-01-03 03:39:05.773723+00', '2027-01-03 03:39:06.104998+00', NULL, NULL, '2027-01-03 03:39:06.095579+00', NULL, NULL, NULL, NULL, 'run child', '{"args":["children"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('branches', 'stored.branches', 'WAITING', 'default', 0, DEFAULT, 19, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 20, '2027-01-03 03:39:05.779379+00', '2027-01-03 03:39:06.167249+00', NULL, NULL, '2027-01-03 03:39:06.136857+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b95b365c-81fe-491c-ad15-6ac32a8eeff6', NULL, NULL, NULL, NULL, NULL),
	('nothing', 'stored.everything', 'SUCCESS', 'default', 0, DEFAULT, 12, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.766764+00', '2027-01-03 03:39:06.017923+00', NULL, NULL, '2027-01-03 03:39:06.004247+00', '2027-01-03 03:39:06.017923+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', '["plain","atomic","retried",404,true,"child",null,"last"]', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, '[{"at": "2027-01-03T03:39:06.257422+00:00", "run": "forked", "step": 9, "event": "fork"}]', NULL),
	('values', 'stored.keeps', 'SUCCESS', 'default', 5, DEFAULT, 21, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.785298+00', '2027-01-03 03:39:05.827299+00', NULL, NULL, '2027-01-03 03:39:05.814951+00', '2027-01-03 03:39:05.827299+00', NULL, NULL, NULL, NULL, '{"args":[{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model","v":["durable.Queue","default","default"]}}],"kwargs":{}}', '{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model.lazy","v":["durable.Queue","default","default"]}}', NULL, 'json', NULL, NULL, NULL, '{"tenant": "blue"}', '{}', false, NULL, NULL, NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('children-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 27, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.913196+00', '2027-01-03 03:39:05.991127+00', NULL, NULL, '2027-01-03 03:39:05.974155+00', '2027-01-03 03:39:05.991127+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('event-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 28, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.927127+00', '2027-01-03 03:39:05.992939+00', NULL, NULL, '2027-01-03 03:39:05.974181+00', '2027-01-03 03:39:05.99294+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'event', NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('retry-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 29, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.940834+00', '2027-01-03 03:39:05.99471+00', NULL, NULL, '2027-01-03 03:39:05.974205+00', '2027-01-03 03:39:05.99471+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'retry', NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-2452-72ab-9d59-2765534fdbd2', 'tests.releases.stored_schedules.confirm', 'SUCCESS', 'default', 0, DEFAULT, 32, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 1, NULL, NULL, '2027-01-03 03:39:06.194543+00', '2027-01-03 03:39:06.226033+00', NULL, NULL, '2027-01-03 03:39:06.216431+00', '2027-01-03 03:39:06.226033+00', NULL, NULL, NULL, NULL, '{"args":["ended"],"kwargs":{}}', '["ended","yes"]', NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "1e4e6fcb4815ddb8e66f16e55f510a8233826cf19408bfb60b3bfb41d91c8610"}', false, NULL, NULL, NULL, NULL, 'a280ce38-7140-47fc-85ec-c9cc3cbcc7a7', NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-2459-7e0f-9d0c-004f76e27913', 'tests.releases.stored_schedules.confirm', 'WAITING', 'default', 0, DEFAULT, 33, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["waiting"], {}]', NULL, 0, 2, 0, NULL, 34, '2027-01-03 03:39:06.202082+00', '2027-01-03 03:39:06.230149+00', NULL, NULL, '2027-01-03 03:39:06.216801+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "d7984b5ae65fde173d422c26ec18667ee4d2827b3cceb376da1e24bd37965d5e"}', false, NULL, NULL, NULL, NULL, 'a280ce38-7140-47fc-85ec-c9cc3cbcc7a7', NULL, NULL, NULL, NULL, NULL),
	('nothing-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 23, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.844621+00', '2027-01-03 03:39:05.983267+00', NULL, NULL, '2027-01-03 03:39:05.974019+00', '2027-01-03 03:39:05.983267+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'nothing', NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('time-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 24, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.869609+00', '2027-01-03 03:39:05.985534+00', NULL, NULL, '2027-01-03 03:39:05.974066+00', '2027-01-03 03:39:05.985534+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'time', NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('message-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 25, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.88448+00', '2027-01-03 03:39:05.987556+00', NULL, NULL, '2027-01-03 03:39:05.9741+00', '2027-01-03 03:39:05.987556+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'message', NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('timeout-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 26, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:05.898706+00', '2027-01-03 03:39:05.989335+00', NULL, NULL, '2027-01-03 03:39:05.974129+00', '2027-01-03 03:39:05.989335+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'timeout', NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('child', 'stored.hears', 'WAITING', 'default', 0, DEFAULT, 30, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 32, '2027-01-03 03:39:06.047206+00', '2027-01-03 03:39:06.084097+00', NULL, NULL, '2027-01-03 03:39:06.078598+00', NULL, NULL, NULL, NULL, 'message go', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', 10, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('children-11', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 31, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:06.049831+00', '2027-01-03 03:39:06.08654+00', NULL, NULL, '2027-01-03 03:39:06.07828+00', '2027-01-03 03:39:06.08654+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', 11, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, 'b2c71e02-1f62-4b76-b57a-3afea20925f3', NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-2486-7057-b5ef-0b2e496250b5', 'tests.releases.stored_schedules.confirm', 'ENQUEUED', 'default', 3, DEFAULT, 34, 34, 34, '1146', NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["ready"], {}]', NULL, 0, 2, 0, NULL, NULL, '2027-01-03 03:39:06.246352+00', '2027-01-03 03:39:06.246352+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["ready"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "5730340ca9453d957857e3961f3dfe24234169c618a2edcec4292ca48deaf0f9"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('forked', 'stored.everything', 'ENQUEUED', 'default', 0, DEFAULT, 35, 35, 35, '1148', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.252293+00', '2027-01-03 03:39:06.252293+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, NULL, 'json', NULL, 'nothing', NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('cancelled', 'stored.keeps', 'CANCELLED', 'default', 0, DEFAULT, 36, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.258738+00', '2027-01-03 03:39:06.264861+00', NULL, NULL, NULL, '2027-01-03 03:39:06.264861+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''cancelled'' was cancelled: not needed\""}],"state":{"workflow_id":{"value":"\"cancelled\""},"reason":{"value":"\"not needed\""}}},"lost":[],"message":"run ''cancelled'' was cancelled: not needed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''cancelled'' was cancelled: not needed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-249e-739b-8bfe-dc3edba30e50', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["stored.keeps", "key"]', NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.270502+00', '2027-01-03 03:39:06.270502+00', '2126-12-10 03:39:06.270502+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"bounces": true}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('delayed', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'held', NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.273446+00', '2027-01-03 03:39:06.273446+00', '2126-12-10 03:39:06.273446+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('closed', 'stored.keeps', 'ENQUEUED', 'closed', 0, DEFAULT, 37, 37, 37, '1157', NULL, 'p', NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.275128+00', '2027-01-03 03:39:06.275128+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 2', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 38, 38, 38, '1159', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.276601+00', '2027-01-03 03:39:06.276601+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 3', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 39, 39, 39, '1161', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.27791+00', '2027-01-03 03:39:06.27791+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 2', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 47, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.294124+00', '2027-01-03 03:39:06.294124+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 3', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 49, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.295327+00', '2027-01-03 03:39:06.295327+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('customer a 2', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 56, 56, 56, '1191', NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.312297+00', '2027-01-03 03:39:06.312297+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["a 2"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('held run', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 58, 58, 58, '1195', NULL, NULL, 'held', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.315013+00', '2027-01-03 03:39:06.315013+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undone', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 40, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:06.285041+00', '2027-01-03 03:39:06.36182+00', NULL, NULL, '2027-01-03 03:39:06.350295+00', '2027-01-03 03:39:06.36182+00', NULL, NULL, NULL, NULL, '{"args":["undone"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undone\""}],"state":{}},"lost":[],"message":"undone","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undone\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undone", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["13b60db9-2e55-4597-8a2d-5e72aab7ad7b", "4efd42e7-783e-47bd-8d84-2e4f17ad65a6"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('bought', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 43, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 37, '2027-01-03 03:39:06.289118+00', '2027-01-03 03:39:06.391772+00', NULL, NULL, '2027-01-03 03:39:06.35011+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["bought"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "bought", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('cancelled later', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 44, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 38, '2027-01-03 03:39:06.290438+00', '2027-01-03 03:39:06.398694+00', NULL, NULL, '2027-01-03 03:39:06.350207+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["cancelled later"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "cancelled later", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('ordered 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 45, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 43, '2027-01-03 03:39:06.291828+00', '2027-01-03 03:39:06.401795+00', NULL, NULL, '2027-01-03 03:39:06.350702+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, '2027-01-03 03:39:06.332357+00'),
	('followed', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 51, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 42, '2027-01-03 03:39:06.296697+00', '2027-01-03 03:39:06.407384+00', NULL, NULL, '2027-01-03 03:39:06.350466+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["first"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, '2027-01-03 03:39:06.332357+00'),
	('customer a 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 55, NULL, NULL, NULL, NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 40, '2027-01-03 03:39:06.310863+00', '2027-01-03 03:39:06.413496+00', NULL, NULL, '2027-01-03 03:39:06.350394+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('customer b 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 57, NULL, NULL, NULL, NULL, NULL, 'customer:b', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 41, '2027-01-03 03:39:06.313681+00', '2027-01-03 03:39:06.416317+00', NULL, NULL, '2027-01-03 03:39:06.350435+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["b 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('within rate', 'stored.announce', 'SUCCESS', 'shop', 0, DEFAULT, 59, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:06.316376+00', '2027-01-03 03:39:06.446853+00', NULL, NULL, '2027-01-03 03:39:06.437946+00', '2027-01-03 03:39:06.446853+00', NULL, NULL, NULL, NULL, '{"args":["within rate","mail"],"kwargs":{}}', '"post within rate"', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('13b60db9-2e55-4597-8a2d-5e72aab7ad7b', 'django_durable.undo', 'SUCCESS', 'shop', 0, DEFAULT, 60, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:06.3612+00', '2027-01-03 03:39:06.453388+00', NULL, NULL, '2027-01-03 03:39:06.438263+00', '2027-01-03 03:39:06.453388+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 13b60db9-2e55-4597-8a2d-5e72aab7ad7b", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('ccd902a8-95a4-453e-8f81-0ed83d7669b2', 'django_durable.undo', 'ERROR', 'shop', 0, DEFAULT, 64, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:06.37425+00', '2027-01-03 03:39:06.460612+00', NULL, NULL, '2027-01-03 03:39:06.438484+00', '2027-01-03 03:39:06.460613+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{"origin":{"steps":[1],"then":1,"certain":[1]}}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "run ccd902a8-95a4-453e-8f81-0ed83d7669b2", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('4efd42e7-783e-47bd-8d84-2e4f17ad65a6', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 62, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:06.3612+00', '2027-01-03 03:39:06.483941+00', NULL, NULL, '2027-01-03 03:39:06.477119+00', '2027-01-03 03:39:06.483941+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undone"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 13b60db9-2e55-4597-8a2d-5e72aab7ad7b", "after": "13b60db9-2e55-4597-8a2d-5e72aab7ad7b", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, '2027-01-03 03:39:06.468486+00'),
	('replaced', 'stored.hold_turn', 'CANCELLED', 'shop', 0, DEFAULT, 53, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.298417+00', '2027-01-03 03:39:06.732214+00', NULL, NULL, '2027-01-03 03:39:06.350863+00', '2027-01-03 03:39:06.732214+00', NULL, NULL, NULL, NULL, '{"args":["old"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"the run was cancelled: replaced by run replacement\""}],"state":{"workflow_id":{"value":"\"\""},"reason":{"value":"\"replaced by run replacement\""}}},"lost":[],"message":"the run was cancelled: replaced by run replacement","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: the run was cancelled: replaced by run replacement\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, '{"message "}', NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, '2027-01-03 03:39:06.332357+00'),
	('undo failed', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 41, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:06.286426+00', '2027-01-03 03:39:06.374902+00', NULL, NULL, '2027-01-03 03:39:06.348475+00', '2027-01-03 03:39:06.374902+00', NULL, NULL, NULL, NULL, '{"args":["undo failed"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undo failed\""}],"state":{}},"lost":[],"message":"undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undo failed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo failed", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["ccd902a8-95a4-453e-8f81-0ed83d7669b2", "d2dc4765-592a-4052-a5b6-e5374fdc68a0"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('d2dc4765-592a-4052-a5b6-e5374fdc68a0', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 66, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:06.37425+00', '2027-01-03 03:39:06.489361+00', NULL, NULL, '2027-01-03 03:39:06.477612+00', '2027-01-03 03:39:06.489361+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undo failed"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run ccd902a8-95a4-453e-8f81-0ed83d7669b2", "after": "ccd902a8-95a4-453e-8f81-0ed83d7669b2", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, '2027-01-03 03:39:06.468486+00'),
	('over rate', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 72, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 50, '2027-01-03 03:39:06.509386+00', '2027-01-03 03:39:06.538726+00', NULL, NULL, '2027-01-03 03:39:06.523188+00', NULL, NULL, NULL, '2126-12-10 03:39:06.44439+00', NULL, '{"args":["over rate","mail"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'ffea506f-5119-44ec-9ded-1d53b6ea28b3', NULL, NULL, NULL, NULL, NULL),
	('held step', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 73, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 51, '2027-01-03 03:39:06.553126+00', '2027-01-03 03:39:06.577967+00', NULL, NULL, '2027-01-03 03:39:06.566178+00', NULL, NULL, NULL, '2126-12-10 03:39:06.310216+00', NULL, '{"args":["held step","held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'f0dd9707-5650-4fac-a12b-86eef2729578', NULL, NULL, NULL, NULL, NULL),
	('batch failed', 'stored.count_rows', 'ERROR', 'shop', 0, DEFAULT, 74, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:06.594213+00', '2027-01-03 03:39:06.618319+00', NULL, NULL, '2027-01-03 03:39:06.603983+00', '2027-01-03 03:39:06.61832+00', NULL, NULL, NULL, NULL, '{"args":["failed"],"kwargs":{}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 100, in count_rows\n    return in_batches(Ledger.objects.filter(step=group), increment, size=2, pause=HOUR)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\nValueError: bad row\n","beside":{"origin":{"steps":[2],"then":2,"certain":[2]}}}', 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '8ce68f02-b053-4c86-b4bc-84627649bd4b', NULL, NULL, NULL, NULL, NULL),
	('batch paused', 'stored.count_rows', 'WAITING', 'shop', 0, DEFAULT, 75, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 53, '2027-01-03 03:39:06.627039+00', '2027-01-03 03:39:06.67427+00', NULL, NULL, '2027-01-03 03:39:06.658367+00', NULL, NULL, NULL, '2027-01-03 04:39:06.67275+00', NULL, '{"args":["paused"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '988df137-3b05-4402-b43c-b076997829cc', NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-2610-7203-a06e-6f902a762988', 'tests.releases.stored_features.export', 'WAITING', 'shop', 0, DEFAULT, 81, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 0, NULL, 58, '2027-01-03 03:39:06.640409+00', '2027-01-03 03:39:06.714485+00', NULL, NULL, '2027-01-03 03:39:06.659092+00', NULL, NULL, NULL, '2027-01-03 04:39:06.711133+00', 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, '988df137-3b05-4402-b43c-b076997829cc', NULL, NULL, NULL, NULL, '2027-01-03 03:39:06.649865+00'),
	('selected', 'stored.count_selection', 'WAITING', 'shop', 0, DEFAULT, 76, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 54, '2027-01-03 03:39:06.631037+00', '2027-01-03 03:39:06.685842+00', NULL, NULL, '2027-01-03 03:39:06.658694+00', NULL, NULL, NULL, '2027-01-03 04:39:06.684277+00', NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2d9a1-2604-71b5-a784-7f405b04b2e4","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '988df137-3b05-4402-b43c-b076997829cc', NULL, NULL, NULL, NULL, NULL),
	('async', 'stored.compare', 'WAITING', 'shop', 0, DEFAULT, 77, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 55, '2027-01-03 03:39:06.634116+00', '2027-01-03 03:39:06.696555+00', NULL, NULL, '2027-01-03 03:39:06.658879+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '988df137-3b05-4402-b43c-b076997829cc', NULL, NULL, NULL, NULL, NULL),
	('snoozed', 'stored.watch', 'WAITING', 'shop', 0, DEFAULT, 78, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 56, '2027-01-03 03:39:06.636839+00', '2027-01-03 03:39:06.704325+00', NULL, NULL, '2027-01-03 03:39:06.658915+00', NULL, NULL, NULL, '2027-01-03 04:39:06.702235+00', NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '988df137-3b05-4402-b43c-b076997829cc', NULL, NULL, NULL, NULL, NULL),
	('about Place', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 97, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 59, '2027-01-03 03:39:06.7714+00', '2027-01-03 03:39:06.811727+00', NULL, NULL, '2027-01-03 03:39:06.79161+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Place",1,"default"]},"Place"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Place", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.place:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, '5dc56e44-653d-4ffd-b0ad-9ae2b5b147f8', NULL, NULL, NULL, NULL, NULL),
	('about Restaurant', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 98, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 60, '2027-01-03 03:39:06.774663+00', '2027-01-03 03:39:06.818374+00', NULL, NULL, '2027-01-03 03:39:06.792083+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Restaurant",2,"default"]},"Restaurant"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Restaurant", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.restaurant:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, '5dc56e44-653d-4ffd-b0ad-9ae2b5b147f8', NULL, NULL, NULL, NULL, NULL),
	('encrypted', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 99, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 63, '2027-01-03 03:39:06.840944+00', '2027-01-03 03:39:06.858779+00', NULL, NULL, '2027-01-03 03:39:06.851365+00', NULL, NULL, NULL, '2027-01-03 04:38:11.205973+00', NULL, 'gAAAAABrOcLjvfSqSgInn9KUStGbOGRwE2Yn0VI2wHSQivq0WuRrVLR5doeMElOFE4ZthUQO5xh5SZywVkohe1Aqnb-ZxiqUcakt52pnOiA6_t2GpISuPxnz5bpGBxX8-5uak2-bGuNe', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted", "name": "django_durable.undo", "input": "gAAAAABrOcLjklA-UHRm-ZB_n5-BIuy3W9t5zpro2hh_htEQuTR4ecQXH5yKkstYHGFFWMpNavKtJyeJlIMHV-dBMFUNGkqThkRCxeZHT0395fsAfDGOzeQ=", "serialization": "stored"}, "min_format": 4}', true, NULL, NULL, NULL, NULL, 'b4e39ae2-de68-4027-9c06-7a6b37802a52', NULL, NULL, NULL, NULL, NULL),
	('one done', 'stored.invoice', 'WAITING', 'races', 0, DEFAULT, 115, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 76, '2027-01-03 03:39:07.766753+00', '2027-01-03 03:39:08.894689+00', NULL, NULL, '2027-01-03 03:39:08.882733+00', NULL, NULL, NULL, NULL, 'any', '{"args":[["a","b","c","d"]],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"message b","message d"}', NULL, 'aea8d6a0-d081-4f56-8a1c-1c23f9fc8c1c', NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-2663-792b-b48c-f944110d835a', 'tests.releases.stored_features.export', 'DELAYED', 'shop', 0, DEFAULT, 83, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', NULL, 0, 2, 0, NULL, NULL, '2027-01-03 03:39:06.72386+00', '2027-01-03 03:39:06.72386+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('follower', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 85, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'followed', NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.725716+00', '2027-01-03 03:39:06.725716+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["second"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('374d7a1e-3ea0-4c60-87b5-431172af541f', 'django_durable.undo', 'ENQUEUED', 'shop', 0, DEFAULT, 90, 90, 90, '1325', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.738774+00', '2027-01-03 03:39:06.738774+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 374d7a1e-3ea0-4c60-87b5-431172af541f", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('cdf49b73-cdb5-4cea-ac49-b33690d6ddd5', 'stored.close', 'DELAYED', 'shop', 0, DEFAULT, 92, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.738774+00', '2027-01-03 03:39:06.738774+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 374d7a1e-3ea0-4c60-87b5-431172af541f", "after": "374d7a1e-3ea0-4c60-87b5-431172af541f", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undo pending', 'stored.buy', 'CANCELLED', 'shop', 0, DEFAULT, 42, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.287808+00', '2027-01-03 03:39:06.738905+00', NULL, NULL, '2027-01-03 03:39:06.349966+00', '2027-01-03 03:39:06.738905+00', NULL, NULL, NULL, NULL, '{"args":["undo pending"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''undo pending'' was cancelled\""}],"state":{"workflow_id":{"value":"\"undo pending\""},"reason":{"value":"\"\""}}},"lost":[],"message":"run ''undo pending'' was cancelled","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''undo pending'' was cancelled\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo pending", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["374d7a1e-3ea0-4c60-87b5-431172af541f", "cdf49b73-cdb5-4cea-ac49-b33690d6ddd5"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, '{"message "}', NULL, 'd677b960-53ca-40b4-9f9e-9d1f5b554b64', NULL, NULL, NULL, NULL, NULL),
	('selected later', 'stored.count_selection', 'ENQUEUED', 'shop', 0, DEFAULT, 94, 94, 94, '1326', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.748462+00', '2027-01-03 03:39:06.748462+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2d9a1-2678-73dc-ad26-d2f3b5842d7d","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('replacement', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 87, 87, 87, '1345', NULL, NULL, NULL, DEFAULT, 'replaced', NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.727185+00', '2027-01-03 03:39:06.785765+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["new"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-03 03:39:06.783662+00'),
	('about Order', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 95, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 61, '2027-01-03 03:39:06.765588+00', '2027-01-03 03:39:06.799058+00', NULL, NULL, '2027-01-03 03:39:06.792218+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Order",1,"default"]},"Order"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Order", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, '5dc56e44-653d-4ffd-b0ad-9ae2b5b147f8', NULL, NULL, NULL, NULL, NULL),
	('about RushOrder', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 96, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 62, '2027-01-03 03:39:06.768585+00', '2027-01-03 03:39:06.805591+00', NULL, NULL, '2027-01-03 03:39:06.792326+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.RushOrder",2,"default"]},"RushOrder"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about RushOrder", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, '5dc56e44-653d-4ffd-b0ad-9ae2b5b147f8', NULL, NULL, NULL, NULL, NULL),
	('member', 'stored.join', 'CANCELLED', 'members', 0, DEFAULT, 101, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.881316+00', '2027-01-03 03:39:06.973478+00', NULL, NULL, '2027-01-03 03:39:06.889379+00', '2027-01-03 03:39:06.973478+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"model","v":["testapp.Customer",{"$":"uuid","v":"00000000-0000-0000-0000-000000000002"},"default"]}],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''member'' was cancelled: a person that it is about was erased\""}],"state":{"workflow_id":{"value":"\"member\""},"reason":{"value":"\"a person that it is about was erased\""}}},"lost":[],"message":"run ''member'' was cancelled: a person that it is about was erased","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''member'' was cancelled: a person that it is about was erased\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "member", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["13b8feee-0a51-4257-b45c-4d5ea35730c0"], "min_format": 4, "durable.about": ["testapp.customer:00000000-0000-0000-0000-000000000002"]}', false, NULL, NULL, '{"message "}', NULL, '52fa927f-eb28-442f-b921-1ec4518bf40c', NULL, NULL, NULL, NULL, NULL),
	('encrypted row', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 100, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 64, '2027-01-03 03:39:06.84335+00', '2027-01-03 03:39:06.866512+00', NULL, NULL, '2027-01-03 03:39:06.851862+00', NULL, NULL, NULL, '2027-01-03 04:36:31.431851+00', NULL, 'gAAAAABrOcLjBaIv2C6Qipr1iZ1w99dZnvFbRlrjq_jos0ga8LAnzWo8XgBiVelq4a2WDHCWfPQgiMHe7jhbq4opcrUZYcMXpY5fD07sV3KkzzJPf7Awut5hDuCvWEv-B6BzXB5-pk2iiMT1LTfN5Pvm3HdH3SWIXWNyx_tx-GRmG2kssngrIPsBBaJZJMAHsaGWWnJA271R', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted row", "name": "django_durable.undo", "input": "gAAAAABrOcLjl3jlPb_ZVmloh24i82DLUh3f6j5PE-7czz5BC7EQej4iXdH_wA-byhE7Uu9o1XNfPJTzcTTdFpva2MwvdcPh95HSe4607nW3QEO15YthdVY=", "serialization": "stored"}, "min_format": 4}', true, NULL, NULL, NULL, NULL, 'b4e39ae2-de68-4027-9c06-7a6b37802a52', NULL, NULL, NULL, NULL, NULL),
	('13b8feee-0a51-4257-b45c-4d5ea35730c0', 'django_durable.undo', 'ENQUEUED', 'members', 0, DEFAULT, 102, 102, 102, '1394', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:06.973349+00', '2027-01-03 03:39:06.973349+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"follows": "member", "min_format": 4, "durable.about": ["testapp.customer:00000000-0000-0000-0000-000000000002"]}', true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-27cf-7f37-b7fd-b9872123df86', 'django_durable.erase', 'WAITING', 'erasures', 0, DEFAULT, 103, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 66, '2027-01-03 03:39:07.088165+00', '2027-01-03 03:39:07.529041+00', NULL, NULL, '2027-01-03 03:39:07.096847+00', NULL, NULL, NULL, '2027-01-03 03:40:07.524997+00', 'any', '{"args":[["testapp.customer:00000000-0000-0000-0000-000000000002"],null,{"erased":0,"kept":{"encrypted":"holder","encrypted row":"holder","member":"unfinished"},"row_deleted":false}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"run 13b8feee-0a51-4257-b45c-4d5ea35730c0","run encrypted","run encrypted row"}', NULL, '669c7857-4395-45e8-ac16-0237de066078', NULL, NULL, NULL, NULL, NULL),
	('child e', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 109, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 72, '2027-01-03 03:39:07.570046+00', '2027-01-03 03:39:07.63929+00', NULL, NULL, '2027-01-03 03:39:07.611916+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["e"],"kwargs":{}}', NULL, NULL, 'json', 5, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '10a18348-6f3b-4409-88bb-769ec34bfc7c', NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-260e-7119-b62e-f829da5e71db', 'tests.releases.stored_features.export', 'ENQUEUED', 'shop', 0, DEFAULT, 110, 110, 110, '1438', NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 2, 0, NULL, NULL, '2027-01-03 03:39:06.638352+00', '2027-01-03 03:39:07.644728+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["retrying"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"export retrying\""}],"state":{}},"lost":[],"message":"export retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 139, in export\n    perform(f\"export {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: export retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001fa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "a955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc"}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"export retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"export retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_features.py\\\", line 139, in export\\n    perform(f\\\"export {order}\\\")\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: export retrying\\n\",\"beside\":{}}", "ended_at": "2027-01-03T03:39:06.708132+00:00", "executor": "988df137-3b05-4402-b43c-b076997829cc", "started_at": "2027-01-03T03:39:06.658945+00:00"}]', '988df137-3b05-4402-b43c-b076997829cc', NULL, NULL, NULL, NULL, '2027-01-03 03:39:07.62473+00'),
	('child a', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 105, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 69, '2027-01-03 03:39:07.55462+00', '2027-01-03 03:39:07.617637+00', NULL, NULL, '2027-01-03 03:39:07.611652+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a"],"kwargs":{}}', NULL, NULL, 'json', 1, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '10a18348-6f3b-4409-88bb-769ec34bfc7c', NULL, NULL, NULL, NULL, NULL),
	('child c', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 107, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 71, '2027-01-03 03:39:07.562632+00', '2027-01-03 03:39:07.628638+00', NULL, NULL, '2027-01-03 03:39:07.611842+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["c"],"kwargs":{}}', NULL, NULL, 'json', 3, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '10a18348-6f3b-4409-88bb-769ec34bfc7c', NULL, NULL, NULL, NULL, NULL),
	('child b', 'stored.hold_turn', 'SUCCESS', 'family', 0, DEFAULT, 106, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:07.558781+00', '2027-01-03 03:39:07.676258+00', NULL, NULL, '2027-01-03 03:39:07.669587+00', '2027-01-03 03:39:07.676258+00', NULL, NULL, NULL, NULL, '{"args":["b"],"kwargs":{}}', '"end b"', NULL, 'json', 2, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '0dec2349-1ba8-4010-813d-f765e610c0bb', NULL, NULL, NULL, NULL, NULL),
	('child d', 'stored.hold_turn', 'SUCCESS', 'family', 0, DEFAULT, 108, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:07.566364+00', '2027-01-03 03:39:07.681289+00', NULL, NULL, '2027-01-03 03:39:07.669954+00', '2027-01-03 03:39:07.681289+00', NULL, NULL, NULL, NULL, '{"args":["d"],"kwargs":{}}', '"end d"', NULL, 'json', 4, NULL, NULL, '{}', '{}', false, NULL, 'async parent', NULL, NULL, '0dec2349-1ba8-4010-813d-f765e610c0bb', NULL, NULL, NULL, NULL, NULL),
	('async parent', 'stored.collect', 'WAITING', 'family', 0, DEFAULT, 104, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 67, '2027-01-03 03:39:07.542074+00', '2027-01-03 03:39:07.718864+00', NULL, NULL, '2027-01-03 03:39:07.685771+00', NULL, NULL, NULL, NULL, 'any', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"run child a","run child c","run child e"}', NULL, '0dec2349-1ba8-4010-813d-f765e610c0bb', NULL, NULL, NULL, NULL, NULL),
	('paused new', 'stored.newsletter', 'ENQUEUED', 'newsletters', 0, DEFAULT, 112, 112, 112, '1472', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:07.752602+00', '2027-01-03 03:39:07.752602+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["June"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('paused woken', 'stored.newsletter', 'WAITING', 'newsletters', 0, DEFAULT, 111, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 73, '2027-01-03 03:39:07.731652+00', '2027-01-03 03:39:07.75531+00', NULL, NULL, '2027-01-03 03:39:07.739869+00', NULL, NULL, NULL, '2027-01-03 03:39:07.75531+00', 'message ', '{"args":["May"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '18d4dca6-56a3-4056-8515-de21bb72d700', NULL, NULL, NULL, NULL, NULL),
	('timed out step', 'stored.time_out', 'WAITING', 'races', 0, DEFAULT, 113, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 74, '2027-01-03 03:39:07.763756+00', '2027-01-03 03:39:08.300582+00', NULL, NULL, '2027-01-03 03:39:07.783448+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 7}', false, NULL, NULL, NULL, NULL, 'ad8d1d1b-98ad-4dbf-bc46-f30cd712d9da', NULL, NULL, NULL, NULL, NULL),
	('cancelled step', 'stored.cancel_step', 'WAITING', 'races', 0, DEFAULT, 114, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 75, '2027-01-03 03:39:07.765302+00', '2027-01-03 03:39:08.819724+00', NULL, NULL, '2027-01-03 03:39:07.783787+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'ad8d1d1b-98ad-4dbf-bc46-f30cd712d9da', NULL, NULL, NULL, NULL, NULL),
	('several done', 'stored.tally', 'WAITING', 'races', 0, DEFAULT, 116, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 77, '2027-01-03 03:39:07.768021+00', '2027-01-03 03:39:08.86426+00', NULL, NULL, '2027-01-03 03:39:07.783859+00', NULL, NULL, NULL, NULL, 'any', '{"args":[["a","b","c","d","e"]],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"message a","message d"}', NULL, 'ad8d1d1b-98ad-4dbf-bc46-f30cd712d9da', NULL, NULL, NULL, NULL, NULL),
	('timer fired', 'stored.sign', 'WAITING', 'repeats', 0, DEFAULT, 117, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 78, '2027-01-03 03:39:08.91127+00', '2027-01-03 03:39:09.434771+00', NULL, NULL, '2027-01-03 03:39:08.920262+00', NULL, NULL, NULL, NULL, 'message archive', '{"args":["lease",0.5],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 7}', false, NULL, NULL, NULL, NULL, '11df4f43-1185-48a6-9bc5-e5d1df7fb607', NULL, NULL, NULL, NULL, NULL),
	('timer due', 'stored.sign', 'WAITING', 'repeats', 0, DEFAULT, 118, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 79, '2027-01-03 03:39:09.444939+00', '2027-01-03 03:39:09.467884+00', NULL, NULL, '2027-01-03 03:39:09.460227+00', NULL, NULL, NULL, '2027-01-03 04:39:09.462384+00', 'message buyer', '{"args":["loan",3600.0],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 7}', false, NULL, NULL, NULL, NULL, 'ca7a32e8-679a-431a-82f3-2c4cbbeb60e2', NULL, NULL, NULL, NULL, NULL),
	('timer pending', 'stored.sign', 'WAITING', 'repeats', 0, DEFAULT, 119, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 80, '2027-01-03 03:39:09.446341+00', '2027-01-03 03:39:09.475357+00', NULL, NULL, '2027-01-03 03:39:09.460582+00', NULL, NULL, NULL, '2126-12-10 03:39:09.470556+00', 'message buyer', '{"args":["sale",3153600000.0],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 7}', false, NULL, NULL, NULL, NULL, 'ca7a32e8-679a-431a-82f3-2c4cbbeb60e2', NULL, NULL, NULL, NULL, NULL),
	('keyed step', 'stored.settle', 'WAITING', 'repeats', 0, DEFAULT, 120, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 81, '2027-01-03 03:39:09.447595+00', '2027-01-03 03:39:09.484934+00', NULL, NULL, '2027-01-03 03:39:09.460621+00', NULL, NULL, NULL, '2027-01-03 04:34:04.008646+00', NULL, '{"args":["savings"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'ca7a32e8-679a-431a-82f3-2c4cbbeb60e2', NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-3109-7ff1-8068-b6bac43c94cb', 'tests.releases.stored_repeats.notify', 'DELAYED', 'repeats', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 2, 0, NULL, NULL, '2027-01-03 03:39:09.450192+00', '2027-01-03 03:39:09.495375+00', '2027-01-03 04:37:28.697669+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["listener","letter"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"notify letter\""}],"state":{}},"lost":[],"message":"notify letter","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_repeats.py\", line 59, in notify\n    return perform(f\"notify {parcel}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: notify letter\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"notify letter\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"notify letter\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_repeats.py\\\", line 59, in notify\\n    return perform(f\\\"notify {parcel}\\\")\\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: notify letter\\n\",\"beside\":{}}", "ended_at": "2027-01-03T03:39:09.495376+00:00", "executor": "ca7a32e8-679a-431a-82f3-2c4cbbeb60e2", "started_at": "2027-01-03T03:39:09.460676+00:00"}]', 'ca7a32e8-679a-431a-82f3-2c4cbbeb60e2', NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.durable_workflow_status VALUES
	('dispatcher', 'stored.dispatch', 'WAITING', 'repeats', 0, DEFAULT, 123, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 84, '2027-01-03 03:39:09.451394+00', '2027-01-03 03:39:09.507564+00', NULL, NULL, '2027-01-03 03:39:09.460703+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["box"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'ca7a32e8-679a-431a-82f3-2c4cbbeb60e2', NULL, NULL, NULL, NULL, NULL),
	('listener', 'stored.listen', 'WAITING', 'repeats', 0, DEFAULT, 121, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 82, '2027-01-03 03:39:09.44877+00', '2027-01-03 03:39:09.518724+00', NULL, NULL, '2027-01-03 03:39:09.512657+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'ca7a32e8-679a-431a-82f3-2c4cbbeb60e2', NULL, NULL, NULL, NULL, NULL),
	('dispatcher-1', 'tests.releases.stored_repeats.pack', 'SUCCESS', 'repeats', 0, DEFAULT, 124, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:09.498597+00', '2027-01-03 03:39:09.521185+00', NULL, NULL, '2027-01-03 03:39:09.514747+00', '2027-01-03 03:39:09.521185+00', NULL, NULL, NULL, NULL, '{"args":["box"],"kwargs":{}}', '"pack box"', NULL, 'json', 1, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}}', false, NULL, 'dispatcher', NULL, NULL, 'ca7a32e8-679a-431a-82f3-2c4cbbeb60e2', NULL, NULL, NULL, NULL, NULL),
	('dispatcher-2', 'stored.hold_turn', 'WAITING', 'repeats', 0, DEFAULT, 125, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 86, '2027-01-03 03:39:09.504481+00', '2027-01-03 03:39:09.524117+00', NULL, NULL, '2027-01-03 03:39:09.515038+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["box"],"kwargs":{}}', NULL, NULL, 'json', 2, NULL, NULL, '{}', '{}', false, NULL, 'dispatcher', NULL, NULL, 'ca7a32e8-679a-431a-82f3-2c4cbbeb60e2', NULL, NULL, NULL, NULL, NULL),
	('waiting after tasks', 'stored.book_in_tasks', 'WAITING', 'retries', 0, DEFAULT, 126, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 87, '2027-01-03 03:39:09.538583+00', '2027-01-03 03:39:09.562471+00', NULL, NULL, '2027-01-03 03:39:09.548554+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[["flight","hotel"]],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '2c3a8bb7-51fc-4ad6-a464-51fa706f7bf1', NULL, NULL, NULL, NULL, NULL),
	('woken after tasks', 'stored.book_in_tasks', 'SUCCESS', 'retries', 0, DEFAULT, 127, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:09.540064+00', '2027-01-03 03:39:09.608204+00', NULL, NULL, '2027-01-03 03:39:09.593667+00', '2027-01-03 03:39:09.608204+00', NULL, NULL, NULL, NULL, '{"args":[["flight","hotel"]],"kwargs":{}}', '["book flight","book hotel","book taxi"]', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '26cc32af-92b2-494e-af31-3992413d7e3e', NULL, NULL, NULL, NULL, NULL),
	('waiting after blocks', 'stored.book_in_blocks', 'WAITING', 'retries', 0, DEFAULT, 128, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 89, '2027-01-03 03:39:09.585308+00', '2027-01-03 03:39:09.617031+00', NULL, NULL, '2027-01-03 03:39:09.595477+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[["flight","hotel"]],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '26cc32af-92b2-494e-af31-3992413d7e3e', NULL, NULL, NULL, NULL, NULL),
	('woken after blocks', 'stored.book_in_blocks', 'SUCCESS', 'retries', 0, DEFAULT, 129, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:09.586452+00', '2027-01-03 03:39:09.663992+00', NULL, NULL, '2027-01-03 03:39:09.652491+00', '2027-01-03 03:39:09.663992+00', NULL, NULL, NULL, NULL, '{"args":[["flight","hotel"]],"kwargs":{}}', '["book flight","book hotel","book taxi"]', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'd0cfa4cf-8703-48be-bf94-a0c08a61b040', NULL, NULL, NULL, NULL, NULL),
	('failed agather-3', 'stored.bill', 'SUCCESS', 'retries', 0, DEFAULT, 131, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:09.674972+00', '2027-01-03 03:39:09.769635+00', NULL, NULL, '2027-01-03 03:39:09.759208+00', '2027-01-03 03:39:09.769635+00', NULL, NULL, NULL, NULL, '{"args":["a"],"kwargs":{}}', '"bill a"', NULL, 'json', 3, NULL, NULL, '{}', '{}', false, NULL, 'failed agather', NULL, NULL, 'e77b35a6-66c6-453f-83e2-e0eeeaf70a2f', NULL, NULL, NULL, NULL, NULL),
	('failed agather-5', 'stored.bill', 'SUCCESS', 'retries', 0, DEFAULT, 133, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:09.68427+00', '2027-01-03 03:39:09.797452+00', NULL, NULL, '2027-01-03 03:39:09.786807+00', '2027-01-03 03:39:09.797452+00', NULL, NULL, NULL, NULL, '{"args":["c"],"kwargs":{}}', '"bill c"', NULL, 'json', 5, NULL, NULL, '{}', '{}', true, NULL, 'failed agather', NULL, NULL, '59377333-9a86-4a99-a654-0ad8dacce9b2', NULL, NULL, NULL, NULL, NULL),
	('failed agather-4', 'stored.bill', 'ERROR', 'retries', 0, DEFAULT, 132, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:09.679834+00', '2027-01-03 03:39:09.846865+00', NULL, NULL, '2027-01-03 03:39:09.833467+00', '2027-01-03 03:39:09.846866+00', NULL, NULL, NULL, NULL, '{"args":["b"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 55, in bill\n    return await record.acall(f\"bill {customer}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n","beside":{"origin":{"steps":[4],"then":4,"certain":[4]}}}', 'json', 4, NULL, NULL, '{}', '{}', true, NULL, 'failed agather', NULL, NULL, '7bbe404a-5730-4069-ba62-98cfe6b6e7f9', NULL, NULL, NULL, NULL, NULL),
	('failed agather', 'stored.bill_by_handles', 'ERROR', 'retries', 0, DEFAULT, 130, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:09.642317+00', '2027-01-03 03:39:09.866364+00', NULL, NULL, '2027-01-03 03:39:09.852796+00', '2027-01-03 03:39:09.866364+00', NULL, NULL, NULL, NULL, '{"args":["abc"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 55, in bill\n    return await record.acall(f\"bill {customer}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n\nThe error was raised again in the caller:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 61, in bill_by_handles\n    return await agather(*[await bill.aenqueue(customer) for customer in customers])\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\nConnectionError: bill b\n","beside":{"origin":{"steps":[7],"then":2147483647,"certain":[7]}}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7bbe404a-5730-4069-ba62-98cfe6b6e7f9', NULL, NULL, NULL, NULL, NULL),
	('failed last-1', 'stored.bill', 'SUCCESS', 'retries', 0, DEFAULT, 135, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:09.895736+00', '2027-01-03 03:39:09.977094+00', NULL, NULL, '2027-01-03 03:39:09.965853+00', '2027-01-03 03:39:09.977094+00', NULL, NULL, NULL, NULL, '{"args":["a"],"kwargs":{}}', '"bill a"', NULL, 'json', 1, NULL, NULL, '{}', '{}', true, NULL, 'failed last', NULL, NULL, 'aa0e4f59-d5ee-4297-9fd5-a154e3c7c9a1', NULL, NULL, NULL, NULL, NULL),
	('failed last-5', 'stored.bill', 'SUCCESS', 'retries', 0, DEFAULT, 137, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:09.901187+00', '2027-01-03 03:39:10.021828+00', NULL, NULL, '2027-01-03 03:39:10.010751+00', '2027-01-03 03:39:10.021828+00', NULL, NULL, NULL, NULL, '{"args":["c"],"kwargs":{}}', '"bill c"', NULL, 'json', 5, NULL, NULL, '{}', '{}', true, NULL, 'failed last', NULL, NULL, '3b274863-f565-4b55-bd80-9fd9c4834023', NULL, NULL, NULL, NULL, NULL),
	('failed last-3', 'stored.bill', 'ERROR', 'retries', 0, DEFAULT, 136, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:09.89853+00', '2027-01-03 03:39:10.091774+00', NULL, NULL, '2027-01-03 03:39:10.07639+00', '2027-01-03 03:39:10.091775+00', NULL, NULL, NULL, NULL, '{"args":["b"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 55, in bill\n    return await record.acall(f\"bill {customer}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n","beside":{"origin":{"steps":[4],"then":4,"certain":[4]}}}', 'json', 3, NULL, NULL, '{}', '{}', true, NULL, 'failed last', NULL, NULL, '372be930-ed25-4426-b6db-0bb6f145d074', NULL, NULL, NULL, NULL, NULL),
	('failed last', 'stored.bill_by_calls', 'ERROR', 'retries', 0, DEFAULT, 134, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:09.882899+00', '2027-01-03 03:39:10.114661+00', NULL, NULL, '2027-01-03 03:39:10.098457+00', '2027-01-03 03:39:10.114661+00', NULL, NULL, NULL, NULL, '{"args":["abc"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 55, in bill\n    return await record.acall(f\"bill {customer}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n\nThe error was raised again in the caller:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 66, in bill_by_calls\n    return await asyncio.gather(*map(bill, customers))\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\nConnectionError: bill b\n","beside":{"origin":{"steps":[4],"then":2147483647,"certain":[4]}}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '372be930-ed25-4426-b6db-0bb6f145d074', NULL, NULL, NULL, NULL, NULL),
	('failed early-1', 'stored.bill', 'SUCCESS', 'retries', 0, DEFAULT, 139, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:10.142659+00', '2027-01-03 03:39:10.230819+00', NULL, NULL, '2027-01-03 03:39:10.219451+00', '2027-01-03 03:39:10.23082+00', NULL, NULL, NULL, NULL, '{"args":["a"],"kwargs":{}}', '"bill a"', NULL, 'json', 1, NULL, NULL, '{}', '{}', true, NULL, 'failed early', NULL, NULL, 'ba4c40a0-78ad-49b2-be47-589f0984073d', NULL, NULL, NULL, NULL, NULL),
	('failed early-3', 'stored.bill', 'ERROR', 'retries', 0, DEFAULT, 140, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:10.145058+00', '2027-01-03 03:39:10.277622+00', NULL, NULL, '2027-01-03 03:39:10.264602+00', '2027-01-03 03:39:10.277622+00', NULL, NULL, NULL, NULL, '{"args":["b"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 55, in bill\n    return await record.acall(f\"bill {customer}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n","beside":{"origin":{"steps":[4],"then":4,"certain":[4]}}}', 'json', 3, NULL, NULL, '{}', '{}', true, NULL, 'failed early', NULL, NULL, '8eca258d-819f-4a1a-b1f6-ea7ba3426d86', NULL, NULL, NULL, NULL, NULL),
	('failed early-5', 'stored.bill', 'SUCCESS', 'retries', 0, DEFAULT, 141, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:10.147156+00', '2027-01-03 03:39:10.327843+00', NULL, NULL, '2027-01-03 03:39:10.316636+00', '2027-01-03 03:39:10.327843+00', NULL, NULL, NULL, NULL, '{"args":["c"],"kwargs":{}}', '"bill c"', NULL, 'json', 5, NULL, NULL, '{}', '{}', true, NULL, 'failed early', NULL, NULL, '4e0e6ea5-9ddd-4721-a85b-05315fdd8336', NULL, NULL, NULL, NULL, NULL),
	('failed early', 'stored.bill_by_calls', 'ERROR', 'retries', 0, DEFAULT, 138, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:10.129127+00', '2027-01-03 03:39:10.299238+00', NULL, NULL, '2027-01-03 03:39:10.28343+00', '2027-01-03 03:39:10.299238+00', NULL, NULL, NULL, NULL, '{"args":["abc"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"bill b\""}],"state":{}},"lost":[],"message":"bill b","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 55, in bill\n    return await record.acall(f\"bill {customer}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: bill b\n\nThe error was raised again in the caller:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 66, in bill_by_calls\n    return await asyncio.gather(*map(bill, customers))\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\nConnectionError: bill b\n","beside":{"origin":{"steps":[4,6],"then":2147483647,"certain":[4,5,6]}}}', 'json', NULL, NULL, NULL, '{}', '{"retry_state": {"calls": {}, "children": ["failed early-5"], "failures": [], "replaceable": {"failed early-5": ":6"}}}', false, NULL, NULL, '{"run failed early-3","run failed early-5"}', NULL, '8eca258d-819f-4a1a-b1f6-ea7ba3426d86', NULL, NULL, NULL, NULL, NULL),
	('guest z', 'stored.listen', 'WAITING', 'retries', 0, DEFAULT, 144, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 105, '2027-01-03 03:39:10.342736+00', '2027-01-03 03:39:10.360635+00', NULL, NULL, '2027-01-03 03:39:10.353404+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '5fdbceca-be70-4692-87e8-b6beed727036', NULL, NULL, NULL, NULL, NULL),
	('guest x', 'stored.listen', 'WAITING', 'retries', 0, DEFAULT, 142, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 103, '2027-01-03 03:39:10.34031+00', '2027-01-03 03:39:10.390717+00', NULL, NULL, '2027-01-03 03:39:10.384379+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '5fdbceca-be70-4692-87e8-b6beed727036', NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-3488-7150-b288-7b08c4ef7468-2', 'stored.greet', 'SUCCESS', 'retries', 0, DEFAULT, 146, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:10.369147+00', '2027-01-03 03:39:10.393851+00', NULL, NULL, '2027-01-03 03:39:10.386685+00', '2027-01-03 03:39:10.393851+00', NULL, NULL, NULL, NULL, '{"args":["x"],"kwargs":{}}', '"greet x"', NULL, 'json', 2, NULL, NULL, '{}', '{}', false, NULL, '01a2d9a1-3488-7150-b288-7b08c4ef7468', NULL, NULL, '5fdbceca-be70-4692-87e8-b6beed727036', NULL, NULL, NULL, NULL, NULL),
	('guest y', 'stored.listen', 'WAITING', 'retries', 0, DEFAULT, 143, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 104, '2027-01-03 03:39:10.341643+00', '2027-01-03 03:39:10.444861+00', NULL, NULL, '2027-01-03 03:39:10.432933+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '5fdbceca-be70-4692-87e8-b6beed727036', NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-3488-7150-b288-7b08c4ef7468', 'tests.releases.stored_retries.invite', 'DELAYED', 'retries', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 2, 3, 0, NULL, NULL, '2027-01-03 03:39:10.344288+00', '2027-01-03 03:39:10.421652+00', '2027-01-03 04:36:27.756462+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[["x","y","zyx"]],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[],"state":{}},"lost":[],"message":"","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_retries.py\", line 85, in invite\n    raise ConnectionError\nConnectionError\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "min_format": 8}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"django_durable.tasks.attempts:Retry\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"django_durable.tasks.attempts:Retry\",\"args\":[{\"value\":\"0.0\"}],\"state\":{\"after\":{\"value\":\"0.0\"}}},\"lost\":[],\"message\":\"asked for another attempt in 0 s, if max_attempts allows one\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_retries.py\\\", line 83, in invite\\n    raise Retry(after=0)\\ndjango_durable.tasks.attempts.Retry: asked for another attempt in 0 s, if max_attempts allows one\\n\",\"beside\":{}}", "ended_at": "2027-01-03T03:39:10.372908+00:00", "executor": "5fdbceca-be70-4692-87e8-b6beed727036", "started_at": "2027-01-03T03:39:10.353434+00:00"}, {"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[],\"state\":{}},\"lost\":[],\"message\":\"\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_retries.py\\\", line 85, in invite\\n    raise ConnectionError\\nConnectionError\\n\",\"beside\":{}}", "ended_at": "2027-01-03T03:39:10.421654+00:00", "executor": "5fdbceca-be70-4692-87e8-b6beed727036", "started_at": "2027-01-03T03:39:10.386995+00:00"}]', '5fdbceca-be70-4692-87e8-b6beed727036', NULL, NULL, NULL, NULL, '2027-01-03 03:39:10.372908+00'),
	('01a2d9a1-3488-7150-b288-7b08c4ef7468-2.2', 'stored.greet', 'SUCCESS', 'retries', 0, DEFAULT, 149, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:10.414191+00', '2027-01-03 03:39:10.450342+00', NULL, NULL, '2027-01-03 03:39:10.436681+00', '2027-01-03 03:39:10.450342+00', NULL, NULL, NULL, NULL, '{"args":["y"],"kwargs":{}}', '"greet y"', NULL, 'json', 2, NULL, NULL, '{}', '{}', false, NULL, '01a2d9a1-3488-7150-b288-7b08c4ef7468', NULL, NULL, '5fdbceca-be70-4692-87e8-b6beed727036', NULL, NULL, NULL, NULL, NULL),
	('unpaid invoice', 'stored.await_payment', 'WAITING', 'pydantic', 0, DEFAULT, 150, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 110, '2027-01-03 03:39:10.579599+00', '2027-01-03 03:39:10.599527+00', NULL, NULL, '2027-01-03 03:39:10.59293+00', NULL, NULL, NULL, NULL, 'message paid', '{"args":["Cem"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'cce88012-3cfa-4c8e-803c-86268d6792ef', NULL, NULL, NULL, NULL, NULL),
	('unstarted invoice', 'stored.file_invoice', 'ENQUEUED', 'pydantic', 0, DEFAULT, 151, 151, 151, '1827', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:10.608294+00', '2027-01-03 03:39:10.608294+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Invoice",{"customer":"Ann","items":[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"1.10"},"quantity":1,"__given__":["price"]}]},{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"2"},"quantity":3,"__given__":["price","quantity"]}]}],"issued_at":{"$":"datetime","v":"2026-01-02T03:04:05+00:00"},"url":{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},"file":{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},"_copies":2,"__given__":["customer","file","issued_at","items","note","url"],"__extra__":{"note":"urgent"}}]},{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},{"$":"durable.path","v":["PureWindowsPath","C:\\invoices\\7.pdf"]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 9}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2d9a1-3592-7ead-92cc-99331fa399f8', 'tests.releases.stored_pydantic.mail_invoice', 'ENQUEUED', 'pydantic', 0, DEFAULT, 152, 152, 152, '1829', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:10.611135+00', '2027-01-03 03:39:10.611135+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Invoice",{"customer":"Bea","items":[{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"1.10"},"quantity":1,"__given__":["price"]}]},{"$":"durable.pydantic","v":["tests.releases.stored_pydantic:Item",{"price":{"$":"decimal","v":"2"},"quantity":3,"__given__":["price","quantity"]}]}],"issued_at":{"$":"datetime","v":"2026-01-02T03:04:05+00:00"},"url":{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},"file":{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},"_copies":2,"__given__":["customer","file","issued_at","items","note","url"],"__extra__":{"note":"urgent"}}]},{"$":"durable.url","v":["HttpUrl","https://example.com/invoices/7?copy=1"]},{"$":"durable.path","v":["PosixPath","invoices/7.pdf"]},{"$":"durable.path","v":["PureWindowsPath","C:\\invoices\\7.pdf"]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "min_format": 9}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('restock failed', 'stored.restock', 'ERROR', 'kept-calls', 0, DEFAULT, 153, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:10.617135+00', '2027-01-03 03:39:10.644061+00', NULL, NULL, '2027-01-03 03:39:10.628147+00', '2027-01-03 03:39:10.644061+00', NULL, NULL, NULL, NULL, '{"args":["failed"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"milk failed\""}],"state":{}},"lost":[],"message":"milk failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_kept_calls.py\", line 24, in restock\n    orders = [task.result() for task in tasks]\n             ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_kept_calls.py\", line 24, in <listcomp>\n    orders = [task.result() for task in tasks]\n              ^^^^^^^^^^^^^\n  File \"tests/releases/stored_kept_calls.py\", line 20, in order\n    return await record.acall(f\"{article} {shop}\")\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 32, in record\n    return perform(effect)\n           ^^^^^^^^^^^^^^^\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: milk failed\n","beside":{"origin":{"steps":[1],"then":2147483647,"certain":[1]}}}', 'json', NULL, NULL, NULL, '{}', '{"min_format": 9, "retry_state": {"calls": {"/order.2:1": "cff1b314c6a15781e012", "/order.3:1": "c0219851066c08d8cfd6"}, "children": [], "failures": [], "replaceable": {}}}', false, NULL, NULL, NULL, NULL, 'a1fcd2e5-d7fe-4d94-90e6-c72c7b0268e6', NULL, NULL, NULL, NULL, NULL),
	('restock replayed', 'stored.restock', 'WAITING', 'kept-calls', 0, DEFAULT, 156, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 114, '2027-01-03 03:39:10.619462+00', '2027-01-03 03:39:10.718119+00', NULL, NULL, '2027-01-03 03:39:10.705499+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["replayed"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 9, "retry_state": {"calls": {"/order.2:1": null, "/order.3:1": null}, "children": [], "failures": [], "replaceable": {}}}', false, NULL, NULL, NULL, NULL, '39a85d22-d3ef-4582-8407-ca9652498252', NULL, NULL, NULL, '[{"at": "2027-01-03T03:39:10.690421+00:00", "error": "ConnectionError", "event": "retry", "message": "milk replayed", "ended_at": "2027-01-03 03:39:10.677684+00:00", "started_at": "2027-01-03 03:39:10.628576+00:00"}]', NULL),
	('restock retried', 'stored.restock', 'ENQUEUED', 'kept-calls', 0, DEFAULT, 157, 157, 157, '1866', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:10.618332+00', '2027-01-03 03:39:10.730568+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["retried"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 9, "retry_state": {"calls": {"/order.2:1": "f7080102e2a6824de744", "/order.3:1": "6fee6abc1ec444628a28"}, "children": [], "failures": [], "replaceable": {}}}', false, NULL, NULL, NULL, NULL, 'a1fcd2e5-d7fe-4d94-90e6-c72c7b0268e6', NULL, NULL, NULL, '[{"at": "2027-01-03T03:39:10.731826+00:00", "error": "ConnectionError", "event": "retry", "message": "milk retried", "ended_at": "2027-01-03 03:39:10.659320+00:00", "started_at": "2027-01-03 03:39:10.628505+00:00"}]', NULL),
	('tenant acme', 'stored.report_schemas', 'WAITING', 'tenants', 0, DEFAULT, 158, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 115, '2027-01-03 03:39:12.219094+00', '2027-01-03 03:39:12.317551+00', NULL, NULL, '2027-01-03 03:39:12.2834+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 6, "django_durable.tenants.TenantContext": "acme"}', false, NULL, NULL, NULL, NULL, '4a2a3d10-ef93-4502-901d-c53c0180746e', NULL, NULL, NULL, NULL, NULL),
	('tenant gone', 'stored.report_schemas', 'WAITING', 'tenants', 0, DEFAULT, 159, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 116, '2027-01-03 03:39:12.225818+00', '2027-01-03 03:39:12.343778+00', NULL, NULL, '2027-01-03 03:39:12.287697+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 6, "django_durable.tenants.TenantContext": "gone"}', false, NULL, NULL, NULL, NULL, '4a2a3d10-ef93-4502-901d-c53c0180746e', NULL, NULL, NULL, NULL, NULL),
	('celery succeeded', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 160, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:14.418814+00', '2027-01-03 03:39:14.541467+00', NULL, NULL, '2027-01-03 03:39:14.518157+00', '2027-01-03 03:39:14.541468+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"succeeded"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery succeeded","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery succeeded","parent_id":null,"argsrepr":"([], ''succeeded'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery succeeded","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', '"[''succeeded'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '43990c59-b3eb-4275-855b-2d467c537eef', NULL, NULL, NULL, NULL, NULL),
	('celery failed', 'stored.decline', 'ERROR', 'celery', 0, DEFAULT, 161, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2027-01-03 03:39:14.433597+00', '2027-01-03 03:39:14.559946+00', NULL, NULL, '2027-01-03 03:39:14.518335+00', '2027-01-03 03:39:14.559946+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["failed"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.decline","id":"celery failed","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery failed","parent_id":null,"argsrepr":"(''failed'',)","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery failed","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{"origin":{"steps":[1],"then":1,"certain":[1]}}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["b574f8aa-4648-4f80-b1e7-81b948f5bdbd"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '43990c59-b3eb-4275-855b-2d467c537eef', NULL, NULL, NULL, NULL, NULL),
	('b3d81426-0462-4c8e-9562-adeb7ae5faea', 'stored.append', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:14.463438+00', '2027-01-03 03:39:14.463438+00', '2027-01-03 04:39:14.459229+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 3"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"b3d81426-0462-4c8e-9562-adeb7ae5faea","shadow":null,"eta":"2027-01-03T04:39:14.459229+00:00","expires":null,"group":"a2cbfb6e-13a1-445a-9113-f408f36d0853","group_index":2,"retries":0,"timelimit":[null,null],"root_id":"b3d81426-0462-4c8e-9562-adeb7ae5faea","parent_id":null,"argsrepr":"([], ''member 3'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"b3d81426-0462-4c8e-9562-adeb7ae5faea","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","group_id":"a2cbfb6e-13a1-445a-9113-f408f36d0853"},"subtask_type":null,"immutable":false}}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery retrying', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2027-01-03 03:39:14.437138+00', '2027-01-03 03:39:14.580322+00', '2027-01-03 04:39:14.570145+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery retrying","parent_id":null,"argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"retrying\""}],"state":{}},"lost":[],"message":"retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}", "ended_at": "2027-01-03T03:39:14.580323+00:00", "executor": "43990c59-b3eb-4275-855b-2d467c537eef", "started_at": "2027-01-03T03:39:14.515075+00:00"}]', '43990c59-b3eb-4275-855b-2d467c537eef', NULL, NULL, NULL, NULL, NULL),
	('de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2027-01-03 03:39:14.450974+00', '2027-01-03 03:39:14.605265+00', '2027-01-03 04:39:14.594849+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9","shadow":null,"eta":null,"expires":null,"group":"a2cbfb6e-13a1-445a-9113-f408f36d0853","group_index":0,"retries":0,"timelimit":[null,null],"root_id":"de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9","parent_id":null,"argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"de4b1e71-e18a-4fde-a6ba-7ae2ddc987c9","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","group_id":"a2cbfb6e-13a1-445a-9113-f408f36d0853"},"subtask_type":null,"immutable":false}}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"member 1\""}],"state":{}},"lost":[],"message":"member 1","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: member 1\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}", "ended_at": "2027-01-03T03:39:14.605266+00:00", "executor": "43990c59-b3eb-4275-855b-2d467c537eef", "started_at": "2027-01-03T03:39:14.518698+00:00"}]', '43990c59-b3eb-4275-855b-2d467c537eef', NULL, NULL, NULL, NULL, NULL),
	('b574f8aa-4648-4f80-b1e7-81b948f5bdbd', 'celery.report_ending', 'SUCCESS', 'celery', 100, DEFAULT, 166, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:14.559217+00', '2027-01-03 03:39:14.646406+00', NULL, NULL, '2027-01-03 03:39:14.621845+00', '2027-01-03 03:39:14.646406+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '43990c59-b3eb-4275-855b-2d467c537eef', NULL, NULL, NULL, NULL, NULL),
	('bdb9a1de-fb04-4ac9-9806-8616234d0c99', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2027-01-03 03:39:14.586695+00', '2027-01-03 03:39:14.658807+00', '2027-01-03 04:39:14.650401+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"bdb9a1de-fb04-4ac9-9806-8616234d0c99","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"66b2ac0b-ace7-4edc-802b-27b2acbaee8b","parent_id":"66b2ac0b-ace7-4edc-802b-27b2acbaee8b","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"bdb9a1de-fb04-4ac9-9806-8616234d0c99","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0"},"subtask_type":null,"immutable":false}],"chord":null}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"link 2\""}],"state":{}},"lost":[],"message":"link 2","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: link 2\n","beside":{}}', 'json', NULL, NULL, NULL, '{"sent_by": "66b2ac0b-ace7-4edc-802b-27b2acbaee8b-1-c7ce66d0"}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}", "ended_at": "2027-01-03T03:39:14.658808+00:00", "executor": "43990c59-b3eb-4275-855b-2d467c537eef", "started_at": "2027-01-03T03:39:14.622496+00:00"}]', '43990c59-b3eb-4275-855b-2d467c537eef', NULL, NULL, NULL, NULL, NULL),
	('66b2ac0b-ace7-4edc-802b-27b2acbaee8b', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 163, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:14.442645+00', '2027-01-03 03:39:14.589868+00', NULL, NULL, '2027-01-03 03:39:14.518449+00', '2027-01-03 03:39:14.589868+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"link 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"66b2ac0b-ace7-4edc-802b-27b2acbaee8b","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"66b2ac0b-ace7-4edc-802b-27b2acbaee8b","parent_id":null,"argsrepr":"([], ''link 1'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"66b2ac0b-ace7-4edc-802b-27b2acbaee8b","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0"},"subtask_type":null,"immutable":false},{"task":"stored.append_on_retry","args":["link 2"],"kwargs":{},"options":{"task_id":"bdb9a1de-fb04-4ac9-9806-8616234d0c99","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0"},"subtask_type":null,"immutable":false}],"chord":null}}}}', '"[''link 1'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '43990c59-b3eb-4275-855b-2d467c537eef', NULL, NULL, NULL, NULL, NULL),
	('2f90341f-6bad-44d0-8c00-1a351c776fa6', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 165, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2027-01-03 03:39:14.455626+00', '2027-01-03 03:39:14.613001+00', NULL, NULL, '2027-01-03 03:39:14.518808+00', '2027-01-03 03:39:14.613001+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"2f90341f-6bad-44d0-8c00-1a351c776fa6","shadow":null,"eta":null,"expires":null,"group":"a2cbfb6e-13a1-445a-9113-f408f36d0853","group_index":1,"retries":0,"timelimit":[null,null],"root_id":"2f90341f-6bad-44d0-8c00-1a351c776fa6","parent_id":null,"argsrepr":"([], ''member 2'')","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"2f90341f-6bad-44d0-8c00-1a351c776fa6","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","group_id":"a2cbfb6e-13a1-445a-9113-f408f36d0853"},"subtask_type":null,"immutable":false}}}}}', '"[''member 2'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '43990c59-b3eb-4275-855b-2d467c537eef', NULL, NULL, NULL, NULL, NULL),
	('7c4d9b26-f48f-4437-8b3c-15f4a46d444a', 'celery.report_ending', 'ENQUEUED', 'celery', 100, DEFAULT, 169, 169, 169, '1940', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:14.690697+00', '2027-01-03 03:39:14.690697+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery revoked", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery revoked', 'stored.append', 'CANCELLED', 'celery', 0, DEFAULT, 168, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:14.670561+00', '2027-01-03 03:39:14.69109+00', NULL, NULL, NULL, '2027-01-03 03:39:14.69109+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"revoked"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery revoked","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery revoked","parent_id":null,"argsrepr":"[[], ''revoked'']","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery revoked","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''celery revoked'' was cancelled: revoked\""}],"state":{"workflow_id":{"value":"\"celery revoked\""},"reason":{"value":"\"revoked\""}}},"lost":[],"message":"run ''celery revoked'' was cancelled: revoked","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''celery revoked'' was cancelled: revoked\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["7c4d9b26-f48f-4437-8b3c-15f4a46d444a"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery queued', 'stored.append', 'ENQUEUED', 'celery', 0, DEFAULT, 170, 170, 170, '1943', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2027-01-03 03:39:14.699452+00', '2027-01-03 03:39:14.699452+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"queued"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery queued","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery queued","parent_id":null,"argsrepr":"[[], ''queued'']","kwargsrepr":"{}","origin":"gen7246@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery queued","reply_to":"1baaef94-09b4-33f0-9e00-04779f7a66b0","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('public.django_migrations_id_seq', 61, true);
SELECT pg_catalog.setval('public.durable_arrival_seq', 1, false);
SELECT pg_catalog.setval('public.durable_celery_chordmember_id_seq', 1, true);
SELECT pg_catalog.setval('public.durable_claim_seq', 124, true);
SELECT pg_catalog.setval('public.durable_line_seq', 170, true);
SELECT pg_catalog.setval('public.durable_message_id_seq', 28, true);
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
CREATE INDEX durable_group_in_flight ON public.durable_workflow_status USING btree (queue, group_key) WHERE ((claim_seq IS NOT NULL) AND (group_key IS NOT NULL));
CREATE INDEX durable_group_line ON public.durable_workflow_status USING btree (queue, group_key, rank, group_line) INCLUDE (id, partition_key, limit_key, app_version, expires_at) WHERE (group_line IS NOT NULL);
CREATE INDEX durable_holders ON public.durable_workflow_status USING btree (executor_id, queue, claim_seq) WHERE (executor_id IS NOT NULL);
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
