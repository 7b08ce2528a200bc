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
	(18, 'durable', '0001_initial', '2026-12-28 23:50:51.288097+00'),
	(19, 'durable', '0002_limits_that_count', '2026-12-28 23:50:51.288775+00'),
	(20, 'durable', '0003_waits_for_several', '2026-12-28 23:50:51.289221+00'),
	(21, 'durable', '0004_rare_ends', '2026-12-28 23:50:51.28959+00'),
	(22, 'durable', '0005_delays_in_seconds', '2026-12-28 23:50:51.289936+00'),
	(23, 'durable', '0006_names_that_show', '2026-12-28 23:50:51.290309+00'),
	(24, 'durable', '0007_attempts_on_record', '2026-12-28 23:50:51.29063+00'),
	(25, 'durable', '0008_workers_tell_what_they_exclude', '2026-12-28 23:50:51.290942+00'),
	(26, 'durable', '0009_find_failures_and_keys', '2026-12-28 23:50:51.291287+00'),
	(27, 'durable', '0010_schedules_that_fire', '2026-12-28 23:50:51.291595+00'),
	(28, 'durable', '0011_keys_of_calls', '2026-12-28 23:50:51.291903+00'),
	(29, 'durable', '0012_places_of_cancelled_runs', '2026-12-28 23:50:51.292242+00'),
	(30, 'durable', '0013_no_arrivals', '2026-12-28 23:50:51.292547+00'),
	(31, 'durable', '0014_rights_of_commands', '2026-12-28 23:50:51.29285+00'),
	(32, 'durable', '0015_one_insert_of_runs', '2026-12-28 23:50:51.293173+00'),
	(33, 'durable', '0016_unstarted_runs_and_workers', '2026-12-28 23:50:51.293473+00'),
	(34, 'durable', '0017_formats', '2026-12-28 23:50:51.29377+00'),
	(35, 'durable', '0018_fingerprints', '2026-12-28 23:50:51.294128+00'),
	(36, 'durable', '0019_identifier_characters', '2026-12-28 23:50:51.294429+00'),
	(37, 'durable', '0020_unique_calls', '2026-12-28 23:50:51.294724+00'),
	(38, 'durable', '0021_schedule_start_times', '2026-12-28 23:50:51.295043+00'),
	(39, 'durable', '0022_activity_and_lost_workers', '2026-12-28 23:50:51.295338+00'),
	(40, 'durable', '0023_turns', '2026-12-28 23:50:51.295631+00'),
	(41, 'durable', '0024_follow_ups', '2026-12-28 23:50:51.295939+00'),
	(42, 'durable', '0025_step_limits', '2026-12-28 23:50:51.296263+00'),
	(43, 'durable', '0026_limit_patterns', '2026-12-28 23:50:51.296558+00'),
	(44, 'durable', '0027_versions_of_follow_ups', '2026-12-28 23:50:51.296851+00'),
	(45, 'durable', '0028_unread_messages_and_follow_ups', '2026-12-28 23:50:51.297158+00'),
	(46, 'durable', '0029_kept_runs', '2026-12-28 23:50:51.297451+00'),
	(47, 'durable', '0030_lighter_run_table', '2026-12-28 23:50:51.297741+00'),
	(48, 'durable', '0031_runs_about_rows', '2026-12-28 23:50:51.298076+00'),
	(49, 'durable', '0032_subjects_of_notifications', '2026-12-28 23:50:51.298375+00'),
	(50, 'durable', '0033_column_comments', '2026-12-28 23:50:51.298667+00'),
	(51, 'durable', '0034_unambiguous_indexes', '2026-12-28 23:50:51.29898+00'),
	(52, 'durable', '0035_plans_of_functions', '2026-12-28 23:50:51.299277+00'),
	(55, 'durable', '0001_squashed_0035', '2026-12-28 23:50:51.327985+00'),
	(56, 'durable_celery', '0001_initial', '2026-12-28 23:50:53.29009+00');
INSERT INTO public.durable_celery_chord VALUES
	('cc1c4bbc-63e4-4f68-ac92-46b05c98b23e', 3, 0, 1, false, NULL);
INSERT INTO public.durable_celery_chordmember VALUES
	(1, '7aad927c-a743-414e-b282-04f99fbaab1c', 1, '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d7d', 'cc1c4bbc-63e4-4f68-ac92-46b05c98b23e');
INSERT INTO public.durable_celery_result VALUES
	('celery-task-meta-celery succeeded', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b22737563636565646564225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d32385432333a35313a30322e3639353835362b30303a3030222c20227461736b5f6964223a202263656c65727920737563636565646564227d', '2125-07-22 23:51:02.696947+00'),
	('celery-task-meta-celery failed', '\x7b22737461747573223a20224641494c555245222c2022726573756c74223a207b226578635f74797065223a202256616c75654572726f72222c20226578635f6d657373616765223a205b226661696c6564225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652033362c20696e206465636c696e655c6e2020202072616973652056616c75654572726f72286e616d65295c6e56616c75654572726f723a206661696c65645c6e222c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d32385432333a35313a30322e3734383039392b30303a3030222c20227461736b5f6964223a202263656c657279206661696c6564227d', '2125-07-22 23:51:02.749876+00'),
	('celery-task-meta-celery retrying', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b227265747279696e67225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228277265747279696e6727295c6e222c20226368696c6472656e223a205b5b5b2263656c657279207265747279696e67222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c20227461736b5f6964223a202263656c657279207265747279696e67227d', '2125-07-22 23:51:02.803135+00'),
	('celery-task-meta-c85de9f9-cd8a-4c66-894a-209be51debbb', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226c696e6b2031225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5b5b2263656534343237612d386431622d343935382d616239342d303764356537353264316634222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a2022323032362d31322d32385432333a35313a30322e3832363739372b30303a3030222c20227461736b5f6964223a202263383564653966392d636438612d346336362d383934612d323039626535316465626262227d', '2125-07-22 23:51:02.828655+00'),
	('celery-task-meta-4f860961-d24c-471c-8352-b58982e15be7', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226d656d6265722031225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276d656d626572203127295c6e222c20226368696c6472656e223a205b5b5b2234663836303936312d643234632d343731632d383335322d623538393832653135626537222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c202267726f75705f6964223a202263633163346262632d363365342d346636382d616339322d343662303563393862323365222c20227461736b5f6964223a202234663836303936312d643234632d343731632d383335322d623538393832653135626537227d', '2125-07-22 23:51:02.847755+00'),
	('celery-task-meta-7aad927c-a743-414e-b282-04f99fbaab1c', '\x7b22737461747573223a202253554343455353222c2022726573756c74223a205b226d656d6265722032225d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a205b5d2c2022646174655f646f6e65223a2022323032362d31322d32385432333a35313a30322e3836313039352b30303a3030222c202267726f75705f6964223a202263633163346262632d363365342d346636382d616339322d343662303563393862323365222c20227461736b5f6964223a202237616164393237632d613734332d343134652d623238322d303466393966626161623163227d', '2125-07-22 23:51:02.861901+00'),
	('celery-task-meta-cee4427a-8d1b-4958-ab94-07d5e752d1f4', '\x7b22737461747573223a20225245545259222c2022726573756c74223a207b226578635f74797065223a2022436f6e6e656374696f6e4572726f72222c20226578635f6d657373616765223a205b226c696e6b2032225d2c20226578635f6d6f64756c65223a20226275696c74696e73227d2c202274726163656261636b223a202254726163656261636b20286d6f737420726563656e742063616c6c206c617374293a5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203536342c20696e2074726163655f7461736b5c6e2020202052203d2072657476616c203d2066756e282a617267732c202a2a6b7761726773295c6e20202020202020202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f74726163652e70795c222c206c696e65203838332c20696e205f5f70726f7465637465645f63616c6c5f5f5c6e2020202072657475726e2073656c662e72756e282a617267732c202a2a6b7761726773295c6e20202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2274657374732f72656c65617365732f63656c6572795f70726f6a6563742f7461736b732e70795c222c206c696e652032392c20696e20617070656e645f6f6e5f72657472795c6e2020202072616973652073656c662e7265747279286578633d436f6e6e656374696f6e4572726f72286e616d65292c20636f756e74646f776e3d33363030295c6e202020202020202020205e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5c6e202046696c65205c2263656c6572792f6170702f7461736b2e70795c222c206c696e65203936332c20696e2072657472795c6e202020207261697365207265745c6e63656c6572792e657863657074696f6e732e52657472793a20526574727920696e2033363030733a20436f6e6e656374696f6e4572726f7228276c696e6b203227295c6e222c20226368696c6472656e223a205b5b5b2263656534343237612d386431622d343935382d616239342d303764356537353264316634222c206e756c6c5d2c206e756c6c5d5d2c2022646174655f646f6e65223a206e756c6c2c2022706172656e745f6964223a202263383564653966392d636438612d346336362d383934612d323039626535316465626262222c20227461736b5f6964223a202263656534343237612d386431622d343935382d616239342d303764356537353264316634227d', '2125-07-22 23:51:02.99248+00'),
	('revoked-celery revoked', '\x', '2026-12-29 02:51:03.036063+00'),
	('celery-task-meta-celery revoked', '\x7b22737461747573223a20225245564f4b4544222c2022726573756c74223a207b226578635f74797065223a20225461736b5265766f6b65644572726f72222c20226578635f6d657373616765223a205b227265766f6b6564225d2c20226578635f6d6f64756c65223a202263656c6572792e657863657074696f6e73227d2c202274726163656261636b223a206e756c6c2c20226368696c6472656e223a206e756c6c2c2022646174655f646f6e65223a2022323032362d31322d32385432333a35313a30332e3035353639332b30303a3030222c20227461736b5f6964223a202263656c657279207265766f6b6564227d', '2125-07-22 23:51:03.057172+00');
INSERT INTO public.durable_event VALUES
	('stage', '"begun"', 'json', '2026-12-28 23:50:57.480196+00', 'step'),
	('stage', '"begun"', 'json', '2026-12-28 23:50:57.640887+00', 'parked'),
	('stage', '"begun"', 'json', '2026-12-28 23:50:57.812374+00', 'time'),
	('stage', '"begun"', 'json', '2026-12-28 23:50:57.830308+00', 'message'),
	('stage', '"begun"', 'json', '2026-12-28 23:50:57.841118+00', 'timeout'),
	('stage', '"begun"', 'json', '2026-12-28 23:50:57.851619+00', 'children'),
	('stage', '"begun"', 'json', '2026-12-28 23:50:57.865866+00', 'event'),
	('stage', '"begun"', 'json', '2026-12-28 23:50:57.877583+00', 'retry'),
	('stage', '"ended"', 'json', '2026-12-28 23:50:57.989781+00', 'nothing'),
	('stage', '"begun"', 'json', '2026-12-28 23:50:57.789919+00', 'forked'),
	('progress', '0.0', 'json', '2026-12-28 23:50:58.522464+00', 'batch failed'),
	('progress', '0.4', 'json', '2026-12-28 23:50:58.572418+00', 'batch paused'),
	('progress', '0.4', 'json', '2026-12-28 23:50:58.581942+00', 'selected'),
	('report', '{"erased":0,"kept":{"encrypted row":"holder","encrypted":"holder","1778796a-a77a-49eb-ba7b-74a44a3799e2":"unfinished","member":"needed"},"row_deleted":false}', 'json', '2026-12-28 23:51:00.295759+00', '01a2bf10-7f76-7391-960c-563a8b2c53d3');
INSERT INTO public.durable_event_history VALUES
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.480448+00', 'step'),
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.640911+00', 'parked'),
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.789919+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.812386+00', 'time'),
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.83032+00', 'message'),
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.84113+00', 'timeout'),
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.851632+00', 'children'),
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.865878+00', 'event'),
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.877595+00', 'retry'),
	('stage', 10, '"ended"', 'json', '2026-12-28 23:50:57.9898+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-28 23:50:57.789919+00', 'forked'),
	('progress', 2, '0.0', 'json', '2026-12-28 23:50:58.522484+00', 'batch failed'),
	('progress', 2, '0.4', 'json', '2026-12-28 23:50:58.572438+00', 'batch paused'),
	('progress', 2, '0.4', 'json', '2026-12-28 23:50:58.581961+00', 'selected'),
	('report', 2, '{"erased":0,"kept":{"encrypted row":"holder","encrypted":"holder","1778796a-a77a-49eb-ba7b-74a44a3799e2":"unfinished","member":"needed"},"row_deleted":false}', 'json', '2026-12-28 23:51:00.295775+00', '01a2bf10-7f76-7391-960c-563a8b2c53d3');
INSERT INTO public.durable_executor VALUES
	('af8019aa-7121-42af-bc2d-2a3bc76a6dd3', 'released', 4119, NULL, '[]', '2026-12-28 23:50:57.414678+00', '2026-12-28 23:50:57.414679+00', '2026-12-28 23:51:27.414679+00', '[]', true, 5, 10, 1000, NULL);
INSERT INTO public.durable_limit VALUES
	('stripe', 1, 2, '36500 days', false),
	('customer:*', 1, NULL, NULL, true),
	('mail', NULL, 1, '36500 days', false);
INSERT INTO public.durable_limit_hold VALUES
	('held', '2126-12-04 23:50:58.275836+00');
INSERT INTO public.durable_message VALUES
	(1, 'a', '1', 'json', NULL, '2026-12-28 23:50:58.103345+00', 3, 'branches'),
	(2, '', '"yes"', 'json', NULL, '2026-12-28 23:50:58.149189+00', 2, '01a2bf10-7b61-7707-8974-35d1dbed6626'),
	(3, 'other', '"unread"', 'json', 'once', '2026-12-28 23:50:58.230713+00', NULL, 'time'),
	(4, 'a', '1', 'json', NULL, '2026-12-28 23:50:58.545115+00', 2, 'async'),
	(5, '', 'null', 'json', NULL, '2026-12-28 23:51:00.516528+00', 2, 'child b'),
	(6, '', 'null', 'json', NULL, '2026-12-28 23:51:00.546819+00', 2, 'child d');
INSERT INTO public.durable_queue VALUES
	('default', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-28 23:50:51.381807+00', '2026-12-28 23:50:51.38182+00'),
	('celery-redelivery', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-28 23:50:55.017462+00', NULL, true, false, '2026-12-28 23:50:53.297507+00', '2026-12-28 23:50:53.297521+00'),
	('mail', 2, NULL, 5, '00:01:00', NULL, NULL, NULL, NULL, true, NULL, NULL, true, false, '2026-12-28 23:50:57.73566+00', '2026-12-28 23:50:57.735675+00'),
	('closed', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-28 23:50:57.740852+00', NULL, true, false, '2026-12-28 23:50:57.738611+00', '2026-12-28 23:50:57.738622+00'),
	('shop', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-28 23:50:58.233552+00', '2026-12-28 23:50:58.233565+00'),
	('rows', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-28 23:50:58.648318+00', '2026-12-28 23:50:58.648332+00'),
	('encrypted', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-28 23:50:58.741707+00', '2026-12-28 23:50:58.741726+00'),
	('erasures', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-28 23:50:58.818943+00', '2026-12-28 23:50:58.81897+00'),
	('members', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-28 23:50:58.903377+00', NULL, true, false, '2026-12-28 23:50:58.835715+00', '2026-12-28 23:50:58.835737+00'),
	('family', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-28 23:51:00.343825+00', '2026-12-28 23:51:00.343841+00'),
	('celery', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-28 23:51:02.522546+00', '2026-12-28 23:51:02.522564+00');
INSERT INTO public.durable_rate_start VALUES
	(1, 'limitstripe', '2026-12-28 23:50:57.946719+00'),
	(2, 'limitmail', '2026-12-28 23:50:58.393322+00');
INSERT INTO public.durable_rate_waiter VALUES
	(1, 'mail', 'over rate-1-72231043', 'over rate', 'post', 1, '2126-12-04 23:50:58.393322+00'),
	(2, 'held', 'held step-1-72231043', 'held step', 'post', 1, '2126-12-04 23:50:58.275836+00');
INSERT INTO public.durable_schedule VALUES
	('paused', 'stored.report', NULL, '30 2 * * mon', NULL, 'Asia/Tokyo', '{"args":[],"kwargs":{"value":{"$":"timedelta","v":[1,0,0]}}}', 'json', 'latest', '00:01:00', '2026-12-28 23:50:51.446122+00', NULL, NULL, false, '2026-12-28 23:50:51.442473+00', '2026-12-28 23:50:51.442486+00', NULL, '{}', NULL, '2026-12-28 23:50:51.445953+00'),
	('yearly', 'stored.report', NULL, '0 0 1 1 *', NULL, 'UTC', '{"args":["declared"],"kwargs":{}}', 'json', 'latest', NULL, '2026-12-28 23:50:51.45541+00', NULL, NULL, true, '2026-12-28 23:50:51.451846+00', '2026-12-28 23:50:51.451862+00', NULL, '{}', NULL, '2026-12-28 23:50:51.455171+00'),
	('often', 'stored.report', NULL, NULL, '00:00:01', 'UTC', '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', 'json', 'latest', NULL, NULL, '2026-12-28 23:50:52+00', NULL, false, '2026-12-28 23:50:51.435674+00', '2026-12-28 23:50:51.435681+00', '2026-12-28 23:50:53+00', '{"priority": 7}', NULL, '2026-12-28 23:50:51.435877+00');
INSERT INTO public.durable_step_output VALUES
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:54.922153+00', '2026-12-28 23:50:54.922153+00', 'celery redelivered', NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"WorkerLostError(\"The task''s process exited unexpectedly with exit code -9.\")","due":1798501854.9171276,"delay":0,"next":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen4073@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"07532bea-12f7-3636-adc3-1de4c48fc59f","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null},"redelivered":true,"losses":1,"key":"celery redelivered-1-c7ce66d0"}},"exception":"{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-28 23:50:53.681006+00', '2026-12-28 23:50:54.925695+00', 'celery redelivered', NULL, NULL),
	(-3, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:55.040532+00', '2026-12-28 23:50:55.040532+00', 'celery redelivered', NULL, NULL),
	(3, 'attempt', '{"state":"RETRY","error":"WorkerLostError(\"The task''s process exited unexpectedly with exit code -9.\")","due":1798501855.0387313,"delay":0,"next":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen4073@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"07532bea-12f7-3636-adc3-1de4c48fc59f","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null},"redelivered":true,"losses":2,"key":"celery redelivered-1-c7ce66d0"}},"exception":"{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-28 23:50:54.945476+00', '2026-12-28 23:50:55.042671+00', 'celery redelivered', NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.480166+00', '2026-12-28 23:50:57.480166+00', 'step', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.49067+00', '2026-12-28 23:50:57.49067+00', 'step', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.494356+00', '2026-12-28 23:50:57.494431+00', 'step', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.503116+00', '2026-12-28 23:50:57.514528+00', 'step', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.518932+00', '2026-12-28 23:50:57.518932+00', 'step', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-28 23:50:57.517892+00', '2026-12-28 23:50:57.523493+00', 'step', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.526291+00', '2026-12-28 23:50:57.526788+00', 'step', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.528712+00', '2026-12-28 23:50:57.528713+00', 'step', NULL, NULL),
	(8, 'durable.enqueue', '"step-8"', NULL, 'json', 'step-8', 1, '2026-12-28 23:50:57.534882+00', '2026-12-28 23:50:57.534884+00', 'step', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(9, 'durable.result', '"child"', NULL, 'json', 'step-8', 1, '2026-12-28 23:50:57.563559+00', '2026-12-28 23:50:57.56356+00', 'step', NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.640836+00', '2026-12-28 23:50:57.640836+00', 'parked', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.648704+00', '2026-12-28 23:50:57.648704+00', 'parked', NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.789893+00', '2026-12-28 23:50:57.789893+00', 'nothing', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.791584+00', '2026-12-28 23:50:57.791584+00', 'nothing', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.793271+00', '2026-12-28 23:50:57.793324+00', 'nothing', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.794813+00', '2026-12-28 23:50:57.794895+00', 'nothing', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.852639+00', '2026-12-28 23:50:57.852639+00', 'children', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.853233+00', '2026-12-28 23:50:57.853262+00', 'children', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.853804+00', '2026-12-28 23:50:57.853872+00', 'children', NULL, NULL),
	(11, 'durable.enqueue', '"children-11"', NULL, 'json', 'children-11', 1, '2026-12-28 23:50:58.026445+00', '2026-12-28 23:50:58.026446+00', 'children', NULL, '{"keys": ["a0fe835dfdc301b96518"]}'),
	(9, 'durable.result', '"child"', NULL, 'json', 'event-8', 1, '2026-12-28 23:50:58.037498+00', '2026-12-28 23:50:58.037499+00', 'event', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.797241+00', '2026-12-28 23:50:57.797241+00', 'nothing', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-28 23:50:57.795725+00', '2026-12-28 23:50:57.798833+00', 'nothing', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.7998+00', '2026-12-28 23:50:57.800099+00', 'nothing', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.801077+00', '2026-12-28 23:50:57.801077+00', 'nothing', NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-28 23:50:57.804128+00', '2026-12-28 23:50:57.804128+00', 'nothing', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.812362+00', '2026-12-28 23:50:57.812362+00', 'time', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.813295+00', '2026-12-28 23:50:57.813295+00', 'time', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.813901+00', '2026-12-28 23:50:57.813944+00', 'time', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.814555+00', '2026-12-28 23:50:57.814623+00', 'time', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.816663+00', '2026-12-28 23:50:57.816663+00', 'time', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-28 23:50:57.815392+00', '2026-12-28 23:50:57.818104+00', 'time', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.819263+00', '2026-12-28 23:50:57.819587+00', 'time', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.820441+00', '2026-12-28 23:50:57.820442+00', 'time', NULL, NULL),
	(8, 'durable.enqueue', '"time-8"', NULL, 'json', 'time-8', 1, '2026-12-28 23:50:57.823534+00', '2026-12-28 23:50:57.823535+00', 'time', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.830297+00', '2026-12-28 23:50:57.830297+00', 'message', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.831258+00', '2026-12-28 23:50:57.831258+00', 'message', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.831855+00', '2026-12-28 23:50:57.831889+00', 'message', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.83248+00', '2026-12-28 23:50:57.832549+00', 'message', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.834152+00', '2026-12-28 23:50:57.834152+00', 'message', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-28 23:50:57.833212+00', '2026-12-28 23:50:57.835108+00', 'message', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.835937+00', '2026-12-28 23:50:57.836195+00', 'message', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.8369+00', '2026-12-28 23:50:57.8369+00', 'message', NULL, NULL),
	(8, 'durable.enqueue', '"message-8"', NULL, 'json', 'message-8', 1, '2026-12-28 23:50:57.838414+00', '2026-12-28 23:50:57.838414+00', 'message', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.841109+00', '2026-12-28 23:50:57.841109+00', 'timeout', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.841902+00', '2026-12-28 23:50:57.841902+00', 'timeout', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.842482+00', '2026-12-28 23:50:57.842512+00', 'timeout', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.843071+00', '2026-12-28 23:50:57.843137+00', 'timeout', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.8446+00', '2026-12-28 23:50:57.8446+00', 'timeout', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-28 23:50:57.843761+00', '2026-12-28 23:50:57.845532+00', 'timeout', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.846377+00', '2026-12-28 23:50:57.846619+00', 'timeout', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.847352+00', '2026-12-28 23:50:57.847353+00', 'timeout', NULL, NULL),
	(8, 'durable.enqueue', '"timeout-8"', NULL, 'json', 'timeout-8', 1, '2026-12-28 23:50:57.848786+00', '2026-12-28 23:50:57.848786+00', 'timeout', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.851609+00', '2026-12-28 23:50:57.851609+00', 'children', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.855437+00', '2026-12-28 23:50:57.855437+00', 'children', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-28 23:50:57.854747+00', '2026-12-28 23:50:57.856764+00', 'children', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.858126+00', '2026-12-28 23:50:57.858441+00', 'children', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.859654+00', '2026-12-28 23:50:57.859654+00', 'children', NULL, NULL),
	(8, 'durable.enqueue', '"children-8"', NULL, 'json', 'children-8', 1, '2026-12-28 23:50:57.862147+00', '2026-12-28 23:50:57.862147+00', 'children', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.865857+00', '2026-12-28 23:50:57.865857+00', 'event', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.867159+00', '2026-12-28 23:50:57.867159+00', 'event', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.86781+00', '2026-12-28 23:50:57.867847+00', 'event', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.868473+00', '2026-12-28 23:50:57.868543+00', 'event', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.870363+00', '2026-12-28 23:50:57.870363+00', 'event', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-28 23:50:57.869266+00', '2026-12-28 23:50:57.87136+00', 'event', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.872224+00', '2026-12-28 23:50:57.872443+00', 'event', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.873166+00', '2026-12-28 23:50:57.873167+00', 'event', NULL, NULL),
	(8, 'durable.enqueue', '"event-8"', NULL, 'json', 'event-8', 1, '2026-12-28 23:50:57.874737+00', '2026-12-28 23:50:57.874737+00', 'event', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.877573+00', '2026-12-28 23:50:57.877573+00', 'retry', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.878435+00', '2026-12-28 23:50:57.878435+00', 'retry', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.87903+00', '2026-12-28 23:50:57.879061+00', 'retry', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.879606+00', '2026-12-28 23:50:57.879671+00', 'retry', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.881114+00', '2026-12-28 23:50:57.881114+00', 'retry', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-28 23:50:57.880341+00', '2026-12-28 23:50:57.882038+00', 'retry', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.882788+00', '2026-12-28 23:50:57.882974+00', 'retry', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.883663+00', '2026-12-28 23:50:57.883663+00', 'retry', NULL, NULL),
	(8, 'durable.enqueue', '"retry-8"', NULL, 'json', 'retry-8', 1, '2026-12-28 23:50:57.885251+00', '2026-12-28 23:50:57.885252+00', 'retry', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'fetch', '"a 1"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.890336+00', '2026-12-28 23:50:57.890767+00', 'branches', '/branch.1:1', NULL),
	(2, 'fetch', '"b 1"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.890402+00', '2026-12-28 23:50:57.893501+00', 'branches', '/branch.2:1', NULL),
	(1, 'work', '"before"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.910018+00', '2026-12-28 23:50:57.910064+00', 'fails', NULL, NULL),
	(2, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.911654+00', '2026-12-28 23:50:57.912035+00', 'fails', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'nothing-8', 1, '2026-12-28 23:50:57.988771+00', '2026-12-28 23:50:57.988771+00', 'nothing', NULL, NULL),
	(10, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.989772+00', '2026-12-28 23:50:57.989772+00', 'nothing', NULL, NULL),
	(11, 'durable.close_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.990625+00', '2026-12-28 23:50:57.990625+00', 'nothing', NULL, NULL),
	(12, 'work', '"last"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.991233+00', '2026-12-28 23:50:57.991269+00', 'nothing', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'time-8', 1, '2026-12-28 23:50:57.995347+00', '2026-12-28 23:50:57.995348+00', 'time', NULL, NULL),
	(10, 'durable.sleep', '1798505457.995912', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.996398+00', '2026-12-28 23:50:57.996398+00', 'time', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'message-8', 1, '2026-12-28 23:50:58.002408+00', '2026-12-28 23:50:58.002408+00', 'message', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'timeout-8', 1, '2026-12-28 23:50:58.007896+00', '2026-12-28 23:50:58.007896+00', 'timeout', NULL, NULL),
	(11, 'durable.recv.timer', '1798505458.010219', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.010882+00', '2026-12-28 23:50:58.010883+00', 'timeout', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'children-8', 1, '2026-12-28 23:50:58.017745+00', '2026-12-28 23:50:58.017746+00', 'children', NULL, NULL),
	(10, 'durable.enqueue', '"child"', NULL, 'json', 'child', 1, '2026-12-28 23:50:58.023657+00', '2026-12-28 23:50:58.023659+00', 'children', NULL, '{"keys": ["18047ee17a8bac731eef"]}'),
	(9, 'durable.result', '"child"', NULL, 'json', 'retry-8', 1, '2026-12-28 23:50:58.046334+00', '2026-12-28 23:50:58.046335+00', 'retry', NULL, NULL),
	(-10, 'durable.retries', '{"until": 1798505206.454448, "failures": 1, "outages": 0, "step": "later", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"later\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"later\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 73, in later\\n    raise ConnectionError(name)\\nConnectionError: later\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.051449+00', '2026-12-28 23:50:58.051449+00', 'retry', NULL, NULL),
	(3, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.125259+00', '2026-12-28 23:50:58.125259+00', 'branches', '/branch.1:2', NULL),
	(7, 'fetch', '"a 2"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.126515+00', '2026-12-28 23:50:58.126687+00', 'branches', '/branch.1:4', NULL);
INSERT INTO public.durable_step_output VALUES
	(1, 'ask', '"ended"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.182596+00', '2026-12-28 23:50:58.182636+00', '01a2bf10-7b61-7707-8974-35d1dbed6626', '=ended:1', NULL),
	(2, 'durable.recv', '"yes"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.183893+00', '2026-12-28 23:50:58.183893+00', '01a2bf10-7b61-7707-8974-35d1dbed6626', '=ended:2', NULL),
	(1, 'ask', '"waiting"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.186417+00', '2026-12-28 23:50:58.186515+00', '01a2bf10-7b68-7210-8066-c8a391801c61', '=waiting:1', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.789893+00', '2026-12-28 23:50:57.789893+00', 'forked', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.791584+00', '2026-12-28 23:50:57.791584+00', 'forked', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.793271+00', '2026-12-28 23:50:57.793324+00', 'forked', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.794813+00', '2026-12-28 23:50:57.794895+00', 'forked', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-28 23:50:57.795725+00', '2026-12-28 23:50:57.798833+00', 'forked', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:57.7998+00', '2026-12-28 23:50:57.800099+00', 'forked', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-28 23:50:57.801077+00', '2026-12-28 23:50:57.801077+00', 'forked', NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-28 23:50:57.804128+00', '2026-12-28 23:50:57.804128+00', 'forked', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.307887+00', '2026-12-28 23:50:58.308145+00', 'undone', NULL, '{"undone_with": "undone"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.313977+00', '2026-12-28 23:50:58.316895+00', 'undone', NULL, '{"undone_with": "undone"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.330243+00', '2026-12-28 23:50:58.330453+00', 'undo failed', NULL, '{"undone_with": "undo failed"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.332944+00', '2026-12-28 23:50:58.334121+00', 'undo failed', NULL, '{"undone_with": "undo failed"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.338634+00', '2026-12-28 23:50:58.338825+00', 'undo pending', NULL, '{"undone_with": "undo pending"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.340805+00', '2026-12-28 23:50:58.341953+00', 'undo pending', NULL, '{"undone_with": "undo pending"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.346077+00', '2026-12-28 23:50:58.346293+00', 'bought', NULL, '{"undone_with": "bought"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.348951+00', '2026-12-28 23:50:58.350253+00', 'bought', NULL, '{"undone_with": "bought"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.352707+00', '2026-12-28 23:50:58.352884+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.354739+00', '2026-12-28 23:50:58.355765+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}'),
	(1, 'record', '"begin 1"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.358121+00', '2026-12-28 23:50:58.358146+00', 'ordered 1', NULL, NULL),
	(1, 'record', '"begin first"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.360598+00', '2026-12-28 23:50:58.360626+00', 'followed', NULL, NULL),
	(1, 'record', '"begin old"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.363088+00', '2026-12-28 23:50:58.363116+00', 'replaced', NULL, NULL),
	(1, 'record', '"begin a 1"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.36602+00', '2026-12-28 23:50:58.36605+00', 'customer a 1', NULL, NULL),
	(1, 'record', '"begin b 1"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.368813+00', '2026-12-28 23:50:58.368849+00', 'customer b 1', NULL, NULL),
	(1, 'post', '"post within rate"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.39431+00', '2026-12-28 23:50:58.394367+00', 'within rate', NULL, NULL),
	(1, 'refund', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.399344+00', '2026-12-28 23:50:58.399385+00', 'b8a8d66c-e6ce-488e-891b-4fd45d7a58e8', NULL, NULL),
	(2, 'release', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.400212+00', '2026-12-28 23:50:58.400295+00', 'b8a8d66c-e6ce-488e-891b-4fd45d7a58e8', NULL, NULL),
	(1, 'refund', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:58.40531+00', '2026-12-28 23:50:58.405652+00', '4768d790-2cd0-44cc-8768-519c5d50c88b', NULL, NULL),
	(1, 'record', '"close undone"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.423599+00', '2026-12-28 23:50:58.423635+00', 'e0807426-a2a6-46a7-bcc0-1881073cf2a7', NULL, NULL),
	(1, 'record', '"close undo failed"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.427712+00', '2026-12-28 23:50:58.427745+00', 'd98aa387-affa-4092-ace4-863fc8fa99dd', NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 0, "is_done": false, "after": null, "last": 10}', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.519021+00', '2026-12-28 23:50:58.523833+00', 'batch failed', NULL, NULL),
	(2, 'increment', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"django_durable/workflows/steps/attempts.py\", line 114, in attempt\n    return self.invoke(), None\n           ^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/batches.py\", line 245, in invoke\n    return self.call_atomically()\n           ^^^^^^^^^^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/call.py\", line 209, in call_atomically\n    with running_step(step):\n  File \"django_durable/workflows/runtime/context.py\", line 128, in __enter__\n    interrupt(self._step, \"before\")\n  File \"django_durable/testing/faults.py\", line 156, in interrupt\n    raise fault\nValueError: bad row\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:50:58.526557+00', '2026-12-28 23:50:58.526945+00', 'batch failed', NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 2, "last": 5}', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.566279+00', '2026-12-28 23:50:58.573251+00', 'batch paused', NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 12, "last": null}', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.577558+00', '2026-12-28 23:50:58.582711+00', 'selected', NULL, NULL),
	(1, 'quote', '"quote first"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.58685+00', '2026-12-28 23:50:58.587021+00', 'async', NULL, NULL),
	(2, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.589123+00', '2026-12-28 23:50:58.589123+00', 'async', '/branch.1:1', NULL),
	(6, 'quote', '"quote a"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.589967+00', '2026-12-28 23:50:58.590238+00', 'async', '/branch.1:3', NULL),
	(1, 'durable.now', '"2026-12-28T23:50:58.593978+00:00"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.594551+00', '2026-12-28 23:50:58.594552+00', 'snoozed', NULL, NULL),
	(2, 'durable.uuid4', '"1ea332ed-0538-4eb6-85d8-07bed5c1cf8b"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.595308+00', '2026-12-28 23:50:58.595308+00', 'snoozed', NULL, NULL),
	(3, 'durable.random', '0.1605799477236668', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.595849+00', '2026-12-28 23:50:58.595849+00', 'snoozed', NULL, NULL),
	(4, 'record', '"2026-12-28 23:50:58.593978+00:00 1ea332ed-0538-4eb6-85d8-07bed5c1cf8b 0.1605799477236668"', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.596462+00', '2026-12-28 23:50:58.596501+00', 'snoozed', NULL, NULL),
	(-5, 'durable.retries', '{"until": 1798505458.596901, "failures": 0, "outages": 0, "step": "poll", "max_attempts": 1, "errors": []}', NULL, 'json', NULL, 0, '2026-12-28 23:50:58.597689+00', '2026-12-28 23:50:58.597689+00', 'snoozed', NULL, NULL),
	(2, 'durable.recv.timer', '1798505458.604975', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.60552+00', '2026-12-28 23:50:58.60552+00', '01a2bf10-7cf5-7220-9479-194838b3946d', NULL, NULL),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.677964+00', '2026-12-28 23:50:58.679441+00', 'about Order', NULL, '{"undone_with": "about Order"}'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.683166+00', '2026-12-28 23:50:58.68441+00', 'about RushOrder', NULL, '{"undone_with": "about RushOrder"}'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.687914+00', '2026-12-28 23:50:58.689183+00', 'about Place', NULL, '{"undone_with": "about Place"}'),
	(1, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.693033+00', '2026-12-28 23:50:58.694327+00', 'about Restaurant', NULL, '{"undone_with": "about Restaurant"}'),
	(-1, 'durable.retries', '{"until": 1798505317.742602, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrMvXiY0YlZ4Ihno_u896W0OQCcJx3ND2uphiu4vLqWGXoRAg_yhZ2gM7Db8eprejug9hR8xkXucl9J_HdHA6G2rWM8xA5AY7RUja-rqP4M-ElXr6SrHjlr9HgNJh_CW-tJZe0G11mHESVJj5a6ZdvoTRE11nteLUCeiAha0EafqbSxt8xrDodPPRTGvaV5Dosy2lgujfUwMAApGX5LWr936ic-olfSzMBOI18bz_v_MGx4yD0sYoNhMHs8THyQTsX7SNSvvLiDo7noRM9ilv2bIG-juKk87B4wDetToa4iUklrEhiudV-g6Lbnso2MOgTVQQz0ZaW7-My8dIA6TAE5aGhuN33Tr6ZtkR8M0U6ij8FyjvO4f2D8bmD8ULSZjBcaCqe0Yk8SUb-yAocfCXyjQ4qCgsdXGjjjQ4JRn5Je_1UB7u_kGf5WJ6IwN-DO77wDaMeTqbDFLbjk9koMetT1Rg9ReDhRMBmk6PbQ9-o9toEYMp7UOLuxSvvmPEqWgmv4-88PLxT99QSKkg4i6gskyAns6l2nkkE4Z8hme3rveXbGdcJog6KRSlm8TC1jbPN_yTtOFJf0AQASk0t75oR7qDs-aURj8puOawIV0NzFOmbbJKAapzC277VpynPd2a86_Em2SYMLlQuKzPjQCQpLGedTfl4-eck9Cxrsnh4K9hIf9NRtljoiTTY5zbubhHLTAiSGUQBMcwdIr4F_M7MnyKyXLSQfNXzOJcUTzD9gB7LWjqwdWIx7OoFOZlS8egt6tvqHWWAVSOrCxs_spKMZRt0flpw0VwxXjqlFjDI7_Wf_kcnyXlq7klPA6s--cAqaQsgahUKZ1MEZHrNuA1ImCjnKr_sRXqYd0DjnT6S-gcYxDkgbwhdk2-nqy_eu62r17Vmnkk1C2KssSCD3NVl6FoZgxk6D_hp15JfZglK-fgsX1uiaQYJwXXf9FXqkAki9C74F5Ow_vZZAmnlp-0H8e9fmQeJoT8b0g8Pax5hitMO4nM1RGmpgDx5W36KfRmgmbCg\"}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.76775+00', '2026-12-28 23:50:58.76775+00', 'encrypted', NULL, NULL),
	(-1, 'durable.retries', '{"until": 1798505308.9029057, "failures": 1, "outages": 0, "step": "charge", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"beside\":{},\"serialization\":\"stored\",\"sealed\":\"gAAAAABrMvXi8KJsZhJg0m0rN6irn1tzm258oDwIzTBF_IjgCpu19Bz7hfnWRz_rnp4cPApha6JYuYsXE0FHZuPt5SieMuqJ0vkwQJ26TvP3nG4rzO43gomf0oSHHireRpHviWO-Ufy0_oTn8mZoNpASNfmz8EfV6rohzlLnqornJoLiX-JpbtMS6Hnlvhx4dEj5xe32FUfLxf1zLpStDXNCF_y6Gkbad6US3YQiXRW3pLvlVajppGeIEWDvmDeS07bBEuJA0PsuYUq6UECz-nBoPPs7HOdoyM2VPgGNw_cMfa__kJcmbxamHc3Jk-HCeTO_L3l4tRUgP0gDxul616HeO8-7lYhh9PJQCdKqsR7vD64arlb4h0pW8BkculuCTMqcGPr40uqhJxA2px6JwJPZZuLou_ZGTv0sE1VnoORS_l6sENyinbZifpIgKyAx1WYPGmh00PhRu_guKd6Njr0q6q-P6oLV4cGynJCK38EyZOdq96aPFCYX4FdUMnPAbI1Or8in-JWBZbs1o1ufnrVITOSsXRRebzvsUpJ5UNDhd17kmXDvR6XE6uvxQBKYI7hx899GFhKtfef9kQn7wa9xsOF8t8qS8pxucFhS3RsOAuvwmtf-RNNMV-VsHLIQE_xQHu515YDbhZgJKfVFvkLD96o3txi9UNaoa72rUOBwZEx4y_k7-lUlq4SGMNh_0qXNLDrVesoRq55qL893uQVn6dBIWrb4rpOsEEfzrFVBgsoNz0nt7oM2aypC1TaM-KPrAQ71BmS32U1pa61l4fCoP_rEObuh2oNuCWRLEm28o0xp1hjI-8U0450trW5ocViSNPAvNM4qqtRaWSwardQi5iE4_pl7KKHysudgPpawNZW21vw1MWsG6nd4jnYslrCql7-_8X5qv12CeFCgMQscjjYf2CjJWQwyNqyh_b-SRQUZugCdsCpJgo5rW2wAH_xjaOXQmjzwYzZuXOyAuhTqk4OoVxLsyytPR2RktQjB3quETf06Ij52_2HNJv-HaEwRWUln2i4I\"}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.785426+00', '2026-12-28 23:50:58.785426+00', 'encrypted row', NULL, NULL),
	(1, 'subscribe', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:50:58.887298+00', '2026-12-28 23:50:58.891316+00', 'member', NULL, '{"undone_with": "member"}'),
	(1, 'erase', '{"$":"tuple","v":[{"erased":0,"kept":{"encrypted row":"holder","encrypted":"holder","1778796a-a77a-49eb-ba7b-74a44a3799e2":"unfinished","member":"needed"},"row_deleted":false},["1778796a-a77a-49eb-ba7b-74a44a3799e2","encrypted","encrypted row"]]}', NULL, 'json', NULL, 1, '2026-12-28 23:50:59.217506+00', '2026-12-28 23:51:00.291225+00', '01a2bf10-7f76-7391-960c-563a8b2c53d3', NULL, NULL),
	(2, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.295746+00', '2026-12-28 23:51:00.295746+00', '01a2bf10-7f76-7391-960c-563a8b2c53d3', NULL, NULL),
	(4, 'durable.wait_first.timer', '1798501920.298748', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.299469+00', '2026-12-28 23:51:00.29947+00', '01a2bf10-7f76-7391-960c-563a8b2c53d3', NULL, NULL),
	(1, 'durable.enqueue', '"child a"', NULL, 'json', 'child a', 1, '2026-12-28 23:51:00.374679+00', '2026-12-28 23:51:00.37468+00', 'async parent', NULL, '{"keys": ["ffda9803da5197f0bbf3"]}'),
	(2, 'durable.enqueue', '"child b"', NULL, 'json', 'child b', 1, '2026-12-28 23:51:00.37871+00', '2026-12-28 23:51:00.378711+00', 'async parent', NULL, '{"keys": ["c272608ffbe24ac31870"]}'),
	(3, 'durable.enqueue', '"child c"', NULL, 'json', 'child c', 1, '2026-12-28 23:51:00.391152+00', '2026-12-28 23:51:00.391153+00', 'async parent', NULL, '{"keys": ["dd919bed088731fce358"]}'),
	(4, 'durable.enqueue', '"child d"', NULL, 'json', 'child d', 1, '2026-12-28 23:51:00.395097+00', '2026-12-28 23:51:00.395097+00', 'async parent', NULL, '{"keys": ["4c35a3c1c3894f6add06"]}'),
	(5, 'durable.enqueue', '"child e"', NULL, 'json', 'child e', 1, '2026-12-28 23:51:00.400045+00', '2026-12-28 23:51:00.400046+00', 'async parent', NULL, '{"keys": ["fefe186c73654b92c0cd"]}'),
	(1, 'record', '"begin a"', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.445746+00', '2026-12-28 23:51:00.445791+00', 'child a', NULL, NULL),
	(1, 'record', '"begin b"', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.454782+00', '2026-12-28 23:51:00.454831+00', 'child b', NULL, NULL),
	(1, 'record', '"begin c"', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.458227+00', '2026-12-28 23:51:00.45827+00', 'child c', NULL, NULL),
	(1, 'record', '"begin d"', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.470405+00', '2026-12-28 23:51:00.470451+00', 'child d', NULL, NULL),
	(1, 'record', '"begin e"', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.473834+00', '2026-12-28 23:51:00.473874+00', 'child e', NULL, NULL),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.593101+00', '2026-12-28 23:51:00.593101+00', 'child b', NULL, NULL),
	(4, 'record', '"end b"', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.593774+00', '2026-12-28 23:51:00.59381+00', 'child b', NULL, NULL),
	(2, 'durable.recv', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.600477+00', '2026-12-28 23:51:00.600477+00', 'child d', NULL, NULL),
	(4, 'record', '"end d"', NULL, 'json', NULL, 1, '2026-12-28 23:51:00.606349+00', '2026-12-28 23:51:00.606386+00', 'child d', NULL, NULL),
	(7, 'durable.result', '"end b"', NULL, 'json', 'child b', 1, '2026-12-28 23:51:00.668596+00', '2026-12-28 23:51:00.668597+00', 'async parent', NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''succeeded'']"}', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.691205+00', '2026-12-28 23:51:02.697896+00', 'celery succeeded', NULL, NULL),
	(1, 'attempt', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{}}', 'json', NULL, 1, '2026-12-28 23:51:02.735361+00', '2026-12-28 23:51:02.74019+00', 'celery failed', NULL, NULL),
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.806662+00', '2026-12-28 23:51:02.806662+00', 'celery retrying', NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''retrying'')","due":1798505462.788502,"delay":0,"next":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":"2026-12-29T00:51:02.788502+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"celery retrying","parent_id":"celery retrying","argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","origin":"gen4201@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.795037+00', '2026-12-28 23:51:02.815182+00', 'celery retrying', NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''link 1'']"}', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.8262+00', '2026-12-28 23:51:02.829389+00', 'c85de9f9-cd8a-4c66-894a-209be51debbb', NULL, NULL),
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.851531+00', '2026-12-28 23:51:02.851531+00', '4f860961-d24c-471c-8352-b58982e15be7', NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''member 1'')","due":1798505462.839166,"delay":0,"next":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"4f860961-d24c-471c-8352-b58982e15be7","shadow":null,"eta":"2026-12-29T00:51:02.839166+00:00","expires":null,"group":"cc1c4bbc-63e4-4f68-ac92-46b05c98b23e","group_index":0,"retries":1,"timelimit":[null,null],"root_id":"4f860961-d24c-471c-8352-b58982e15be7","parent_id":"4f860961-d24c-471c-8352-b58982e15be7","argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"4f860961-d24c-471c-8352-b58982e15be7","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","origin":"gen4201@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","group_id":"cc1c4bbc-63e4-4f68-ac92-46b05c98b23e"},"subtask_type":null,"immutable":false}}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.838553+00', '2026-12-28 23:51:02.853219+00', '4f860961-d24c-471c-8352-b58982e15be7', NULL, NULL),
	(1, 'attempt', '{"state":"SUCCESS","result":"[''member 2'']"}', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.860743+00', '2026-12-28 23:51:02.862187+00', '7aad927c-a743-414e-b282-04f99fbaab1c', NULL, NULL),
	(1, 'report', 'null', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.911684+00', '2026-12-28 23:51:02.9682+00', '67bde280-5264-4505-a1a1-e39b2f185670', NULL, NULL),
	(-1, 'durable.retries', '{"until": 0.0, "failures": 1, "outages": 0, "step": "attempt", "max_attempts": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.996728+00', '2026-12-28 23:51:02.996728+00', 'cee4427a-8d1b-4958-ab94-07d5e752d1f4', NULL, NULL),
	(1, 'attempt', '{"state":"RETRY","error":"ConnectionError(''link 2'')","due":1798505462.978402,"delay":0,"next":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"cee4427a-8d1b-4958-ab94-07d5e752d1f4","shadow":null,"eta":"2026-12-29T00:51:02.978402+00:00","expires":null,"group":null,"group_index":null,"retries":1,"timelimit":[null,null],"root_id":"c85de9f9-cd8a-4c66-894a-209be51debbb","parent_id":"c85de9f9-cd8a-4c66-894a-209be51debbb","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"cee4427a-8d1b-4958-ab94-07d5e752d1f4","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","origin":"gen4201@released","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d"},"subtask_type":null,"immutable":false}],"chord":null}}},"exception":"{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}"}', NULL, 'json', NULL, 1, '2026-12-28 23:51:02.977026+00', '2026-12-28 23:51:02.998339+00', 'cee4427a-8d1b-4958-ab94-07d5e752d1f4', NULL, NULL);
INSERT INTO public.durable_stream_entry VALUES
	('log', 0, 2, '"step"', 'json', false, '2026-12-28 23:50:57.490295+00', 'step'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-28 23:50:57.64867+00', 'parked'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-28 23:50:57.791566+00', 'nothing'),
	('log', 0, 2, '"time"', 'json', false, '2026-12-28 23:50:57.813277+00', 'time'),
	('log', 0, 2, '"message"', 'json', false, '2026-12-28 23:50:57.83124+00', 'message'),
	('log', 0, 2, '"timeout"', 'json', false, '2026-12-28 23:50:57.841885+00', 'timeout'),
	('log', 0, 2, '"children"', 'json', false, '2026-12-28 23:50:57.85262+00', 'children'),
	('log', 0, 2, '"event"', 'json', false, '2026-12-28 23:50:57.867141+00', 'event'),
	('log', 0, 2, '"retry"', 'json', false, '2026-12-28 23:50:57.878418+00', 'retry'),
	('log', 1, 11, NULL, 'json', true, '2026-12-28 23:50:57.990641+00', 'nothing'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-28 23:50:57.791566+00', 'forked'),
	('durable.selection:01a2bf10-7cea-7da1-9a7c-134cf9f7b1d2', 0, 0, '[11, 12, 13, 14, 15]', 'json', false, '2026-12-28 23:50:58.540656+00', 'selected'),
	('durable.selection:01a2bf10-7d50-741b-8f17-75dd743e4925', 0, 0, '[16, 17, 18, 19, 20]', 'json', false, '2026-12-28 23:50:58.64196+00', 'selected later');
INSERT INTO public.durable_turn VALUES
	('ordered 1', 'limit account', 'current', 41, NULL),
	('followed', 'deduplication shopfollowed', 'current', 47, NULL),
	('ordered 2', 'limit account', 'waiting', 43, NULL),
	('ordered 3', 'limit account', 'waiting', 45, NULL),
	('01a2bf10-7cf3-7899-bb8b-e27a9aa5f7ac', 'deduplication shopa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc', 'current', 75, NULL),
	('01a2bf10-7cf5-7220-9479-194838b3946d', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'current', 77, NULL),
	('replacement', 'deduplication shopreplaced', 'current', 83, NULL),
	('01a2bf10-7d3d-7076-b7c3-c523e44714ff', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'waiting', 79, NULL),
	('follower', 'deduplication shopfollowed', 'waiting', 81, NULL),
	('1e9f1f96-a9d2-4910-a13c-8100d94189ef', 'run 1e9f1f96-a9d2-4910-a13c-8100d94189ef', 'current', 86, NULL),
	('1e4a0176-e9ba-4530-8910-f2c68ff272e4', 'run 1e9f1f96-a9d2-4910-a13c-8100d94189ef', 'waiting', -4611686018427387816, NULL);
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
	(15, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'f5cba1ebc90c3a026745', 'gAAAAABrMvXicSEQ43pZLqIoaJfDm5Vt0Z2lMsKN_xYj43bUziGXzBExIRA44KkYq7lveb4Ew8EAXnjIPKFjwSXnaZLKsoIGx8nrHO8-VxaRTS6ZP1loZzEjt008kYbKlFISOnZVj_cb', 'stored', 'encrypted', 'encrypted-1-97488fba'),
	(16, 1, 'charge', 'tests.releases.stored_encrypted:refund', 'bb6cf5b31226da888a0d', 'gAAAAABrMvXiYsb-KSZ7Vbx1C9Lf9yuWoe4QLLXjR_zTGRtYASVKIuXNuQ6h2eXe2Y-SFJtCLBEJn3lT_5jzhITdL5B3Jw_Go4g-SFeNIsmeO4-krHqES9ZMhwW5ZqNg6GONuwJBMuglkknutISpPKekRkjRZOH9X55hvw0CJIn7NKhC26quY0PxDxIloVgaII8JmSdz2SFE', 'stored', 'encrypted row', 'encrypted row-1-97488fba'),
	(17, 1, 'subscribe', 'tests.releases.stored_erasure:unsubscribe', '00b62a0ab6347d651232', '{"args":[{"$":"model.lazy","v":["testapp.Customer",{"$":"uuid","v":"00000000-0000-0000-0000-000000000002"},"default"]}],"kwargs":{}}', 'json', 'member', 'member-1-f40fd562');
INSERT INTO public.durable_workflow_status VALUES
	('sched-often-2026-12-28T23:50:52Z', 'stored.report', 'SUCCESS', 'default', 7, DEFAULT, 1, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:52.024509+00', '2026-12-28 23:50:52.050433+00', NULL, NULL, '2026-12-28 23:50:52.041666+00', '2026-12-28 23:50:52.050433+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', '{"$":"tuple","v":[{"$":"decimal","v":"1.10"},{"$":"datetime","v":"2026-12-28T23:50:52+00:00"}]}', NULL, 'json', NULL, NULL, 'often', '{}', '{"occurrence": "2026-12-28T23:50:52Z"}', false, NULL, NULL, NULL, NULL, 'a3aa8fb4-735d-4939-a608-f1d91ac04d0a', NULL, NULL, NULL, NULL, NULL),
	('celery redelivered', 'stored.survive', 'ENQUEUED', 'celery-redelivery', 0, DEFAULT, 4, 4, 4, '815', NULL, NULL, NULL, DEFAULT, NULL, NULL, 2, 1, 0, NULL, NULL, '2026-12-28 23:50:53.443377+00', '2026-12-28 23:50:55.051948+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["survivor"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.survive","id":"celery redelivered","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[60,null],"root_id":"celery redelivered","parent_id":null,"argsrepr":"[''survivor'']","kwargsrepr":"{}","origin":"gen4073@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery redelivered","reply_to":"07532bea-12f7-3636-adc3-1de4c48fc59f","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery-redelivery"},"priority":0},"queue":"celery-redelivery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"billiard.exceptions:WorkerLostError","bases":["builtins:Exception"],"whole":{"class":"billiard.exceptions:WorkerLostError","args":[{"value":"\"The task''s process exited unexpectedly with exit code -9.\""}],"state":{}},"lost":[],"message":"The task''s process exited unexpectedly with exit code -9.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}", "ended_at": "2026-12-28T23:50:54.929013+00:00", "executor": "4beba9a5-4a24-4120-8c27-8de5f10fdaec", "started_at": "2026-12-28T23:50:53.671073+00:00"}, {"error": "{\"type\":\"billiard.exceptions:WorkerLostError\",\"bases\":[\"builtins:Exception\"],\"whole\":{\"class\":\"billiard.exceptions:WorkerLostError\",\"args\":[{\"value\":\"\\\"The task''s process exited unexpectedly with exit code -9.\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"The task''s process exited unexpectedly with exit code -9.\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"billiard.exceptions.WorkerLostError: The task''s process exited unexpectedly with exit code -9.\\n\",\"beside\":{}}", "ended_at": "2026-12-28T23:50:55.047718+00:00", "executor": "4beba9a5-4a24-4120-8c27-8de5f10fdaec", "started_at": "2026-12-28T23:50:54.940567+00:00"}]', '4beba9a5-4a24-4120-8c27-8de5f10fdaec', NULL, NULL, NULL, NULL, '2026-12-28 23:50:55.047715+00'),
	('step', 'stored.everything', 'PENDING', 'default', 0, DEFAULT, 5, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, 'eb611b3f-0924-0b6b-664b-5de782af46e0', 4, '2026-12-28 23:50:55.255142+00', '2026-12-28 23:50:57.469298+00', NULL, NULL, '2026-12-28 23:50:57.469299+00', NULL, NULL, NULL, NULL, NULL, '{"args":["step"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, 'af8019aa-7121-42af-bc2d-2a3bc76a6dd3', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('step-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 6, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.531426+00', '2026-12-28 23:50:57.549808+00', NULL, NULL, '2026-12-28 23:50:57.541968+00', '2026-12-28 23:50:57.549808+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', false, NULL, 'step', NULL, NULL, 'af8019aa-7121-42af-bc2d-2a3bc76a6dd3', NULL, NULL, NULL, NULL, NULL),
	('parked', 'stored.everything', 'MAX_RECOVERY_ATTEMPTS_EXCEEDED', 'default', 0, DEFAULT, 7, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 3, NULL, NULL, '2026-12-28 23:50:57.590934+00', '2026-12-28 23:50:57.706509+00', NULL, NULL, '2026-12-28 23:50:57.701717+00', '2026-12-28 23:50:57.706509+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowParked","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowParked","args":[{"value":"\"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\""}],"state":{"workflow_id":{"value":"\"parked\""}}},"lost":[],"message":"run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowParked: run ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '44c59556-d392-43b7-ab65-96a011ba8147', NULL, NULL, NULL, '[{"at": "2026-12-28T23:50:57.657315+00:00", "event": "recover", "worker": "released:3952", "started_at": "2026-12-28T23:50:57.633357+00:00", "heartbeat_at": "2026-12-28T23:50:57.596855+00:00"}, {"at": "2026-12-28T23:50:57.693356+00:00", "event": "recover", "worker": "released:3952", "started_at": "2026-12-28T23:50:57.683153+00:00", "heartbeat_at": "2026-12-28T23:50:57.596855+00:00"}]', NULL),
	('time', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 9, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 10, '2026-12-28 23:50:57.747784+00', '2026-12-28 23:50:57.997789+00', NULL, NULL, '2026-12-28 23:50:57.982918+00', NULL, NULL, NULL, '2026-12-29 00:50:57.995912+00', NULL, '{"args":["time"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('message', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 10, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 11, '2026-12-28 23:50:57.748818+00', '2026-12-28 23:50:58.004096+00', NULL, NULL, '2026-12-28 23:50:57.982947+00', NULL, NULL, NULL, NULL, 'message go', '{"args":["message"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('timeout', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 11, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 12, '2026-12-28 23:50:57.749616+00', '2026-12-28 23:50:58.012856+00', NULL, NULL, '2026-12-28 23:50:57.982969+00', NULL, NULL, NULL, '2026-12-29 00:50:58.010219+00', 'message never', '{"args":["timeout"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('nothing', 'stored.everything', 'SUCCESS', 'default', 0, DEFAULT, 8, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.746678+00', '2026-12-28 23:50:57.992242+00', NULL, NULL, '2026-12-28 23:50:57.982696+00', '2026-12-28 23:50:57.992242+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', '["plain","atomic","retried",404,true,"child",null,"last"]', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, '[{"at": "2026-12-28T23:50:58.213771+00:00", "run": "forked", "step": 9, "event": "fork"}]', NULL),
	('values', 'stored.keeps', 'SUCCESS', 'default', 5, DEFAULT, 17, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.756259+00', '2026-12-28 23:50:57.787515+00', NULL, NULL, '2026-12-28 23:50:57.778773+00', '2026-12-28 23:50:57.787515+00', NULL, NULL, NULL, NULL, '{"args":[{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":["a",1]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model","v":["durable.Queue","default","default"]}}],"kwargs":{}}', '{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":["a",1]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model.lazy","v":["durable.Queue","default","default"]}}', NULL, 'json', NULL, NULL, NULL, '{"tenant": "blue"}', '{}', false, NULL, NULL, NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('limited 1', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 18, NULL, NULL, NULL, NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.756989+00', '2026-12-28 23:50:57.953798+00', NULL, NULL, '2026-12-28 23:50:57.944962+00', '2026-12-28 23:50:57.953798+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('nothing-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 19, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.802368+00', '2026-12-28 23:50:57.95549+00', NULL, NULL, '2026-12-28 23:50:57.945705+00', '2026-12-28 23:50:57.95549+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'nothing', NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('time-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 20, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.822082+00', '2026-12-28 23:50:57.957141+00', NULL, NULL, '2026-12-28 23:50:57.945763+00', '2026-12-28 23:50:57.957141+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'time', NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('message-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 21, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.837679+00', '2026-12-28 23:50:57.958486+00', NULL, NULL, '2026-12-28 23:50:57.945805+00', '2026-12-28 23:50:57.958486+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'message', NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('timeout-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 22, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.84811+00', '2026-12-28 23:50:57.959808+00', NULL, NULL, '2026-12-28 23:50:57.945851+00', '2026-12-28 23:50:57.959808+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'timeout', NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('children-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 23, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.860888+00', '2026-12-28 23:50:57.961335+00', NULL, NULL, '2026-12-28 23:50:57.945888+00', '2026-12-28 23:50:57.961335+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('fails', 'stored.fails', 'ERROR', 'default', 0, DEFAULT, 16, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-28 23:50:57.753839+00', '2026-12-28 23:50:57.914751+00', NULL, NULL, '2026-12-28 23:50:57.778752+00', '2026-12-28 23:50:57.914751+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 149, in fails\n    declines(\"final\")\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('event-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 24, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.873931+00', '2026-12-28 23:50:57.962664+00', NULL, NULL, '2026-12-28 23:50:57.945925+00', '2026-12-28 23:50:57.962665+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'event', NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('retry-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 25, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:57.884499+00', '2026-12-28 23:50:57.963962+00', NULL, NULL, '2026-12-28 23:50:57.94596+00', '2026-12-28 23:50:57.963962+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'retry', NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('children-11', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 27, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:58.025354+00', '2026-12-28 23:50:58.067429+00', NULL, NULL, '2026-12-28 23:50:58.062595+00', '2026-12-28 23:50:58.067429+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', 11, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('event', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 13, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 14, '2026-12-28 23:50:57.751849+00', '2026-12-28 23:50:58.039024+00', NULL, NULL, '2026-12-28 23:50:57.983034+00', NULL, NULL, NULL, NULL, 'any', '{"args":["event"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"event child word","run child"}', NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('retry', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 14, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 15, '2026-12-28 23:50:57.752582+00', '2026-12-28 23:50:58.052704+00', NULL, NULL, '2026-12-28 23:50:57.983053+00', NULL, NULL, NULL, '2026-12-29 00:46:46.454448+00', NULL, '{"args":["retry"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('child', 'stored.hears', 'WAITING', 'default', 0, DEFAULT, 26, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 28, '2026-12-28 23:50:58.022504+00', '2026-12-28 23:50:58.065747+00', NULL, NULL, '2026-12-28 23:50:58.062812+00', NULL, NULL, NULL, NULL, 'message go', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', 10, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('children', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 12, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 13, '2026-12-28 23:50:57.750529+00', '2026-12-28 23:50:58.081602+00', NULL, NULL, '2026-12-28 23:50:58.075892+00', NULL, NULL, NULL, NULL, 'run child', '{"args":["children"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c01a7d92-4a16-4d99-99a3-b10cc2dc0d77', NULL, NULL, NULL, NULL, NULL),
	('branches', 'stored.branches', 'WAITING', 'default', 0, DEFAULT, 15, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 16, '2026-12-28 23:50:57.753242+00', '2026-12-28 23:50:58.128612+00', NULL, NULL, '2026-12-28 23:50:58.118107+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'dbb0aab5-6ea8-4583-bc51-3493c6b19fd0', NULL, NULL, NULL, NULL, NULL),
	('01a2bf10-7b61-7707-8974-35d1dbed6626', 'tests.releases.stored_schedules.confirm', 'SUCCESS', 'default', 0, DEFAULT, 28, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 1, NULL, NULL, '2026-12-28 23:50:58.14577+00', '2026-12-28 23:50:58.185032+00', NULL, NULL, '2026-12-28 23:50:58.16595+00', '2026-12-28 23:50:58.185032+00', NULL, NULL, NULL, NULL, '{"args":["ended"],"kwargs":{}}', '["ended","yes"]', NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "1e4e6fcb4815ddb8e66f16e55f510a8233826cf19408bfb60b3bfb41d91c8610"}', false, NULL, NULL, NULL, NULL, '78e2566f-12aa-46b7-8b0d-122232114e58', NULL, NULL, NULL, NULL, NULL),
	('01a2bf10-7b68-7210-8066-c8a391801c61', 'tests.releases.stored_schedules.confirm', 'WAITING', 'default', 0, DEFAULT, 29, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["waiting"], {}]', NULL, 0, 2, 0, NULL, 30, '2026-12-28 23:50:58.152309+00', '2026-12-28 23:50:58.188372+00', NULL, NULL, '2026-12-28 23:50:58.166234+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "d7984b5ae65fde173d422c26ec18667ee4d2827b3cceb376da1e24bd37965d5e"}', false, NULL, NULL, NULL, NULL, '78e2566f-12aa-46b7-8b0d-122232114e58', NULL, NULL, NULL, NULL, NULL),
	('01a2bf10-7b99-77cb-8071-ae865861db67', 'tests.releases.stored_schedules.confirm', 'ENQUEUED', 'default', 3, DEFAULT, 30, 30, 30, '1038', NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["ready"], {}]', NULL, 0, 2, 0, NULL, NULL, '2026-12-28 23:50:58.201655+00', '2026-12-28 23:50:58.201655+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["ready"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "5730340ca9453d957857e3961f3dfe24234169c618a2edcec4292ca48deaf0f9"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('forked', 'stored.everything', 'ENQUEUED', 'default', 0, DEFAULT, 31, 31, 31, '1040', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.207707+00', '2026-12-28 23:50:58.207707+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, NULL, 'json', NULL, 'nothing', NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('cancelled', 'stored.keeps', 'CANCELLED', 'default', 0, DEFAULT, 32, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.214766+00', '2026-12-28 23:50:58.219441+00', NULL, NULL, NULL, '2026-12-28 23:50:58.219441+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''cancelled'' was cancelled: not needed\""}],"state":{"workflow_id":{"value":"\"cancelled\""},"reason":{"value":"\"not needed\""}}},"lost":[],"message":"run ''cancelled'' was cancelled: not needed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''cancelled'' was cancelled: not needed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2bf10-7bb0-7f9c-ab56-afa8ef3a9282', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["stored.keeps", "key"]', NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.225207+00', '2026-12-28 23:50:58.225207+00', '2126-12-04 23:50:58.225207+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"bounces": true}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('delayed', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'held', NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.227158+00', '2026-12-28 23:50:58.227158+00', '2126-12-04 23:50:58.227158+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('closed', 'stored.keeps', 'ENQUEUED', 'closed', 0, DEFAULT, 33, 33, 33, '1045', NULL, 'p', NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.22812+00', '2026-12-28 23:50:58.22812+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 2', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 34, 34, 34, '1046', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.228929+00', '2026-12-28 23:50:58.228929+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 3', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 35, 35, 35, '1047', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.22955+00', '2026-12-28 23:50:58.22955+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 2', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 43, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.242814+00', '2026-12-28 23:50:58.242814+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 3', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 45, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.250345+00', '2026-12-28 23:50:58.250345+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('customer a 2', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 52, 52, 52, '1067', NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.277688+00', '2026-12-28 23:50:58.277688+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["a 2"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('held run', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 54, 54, 54, '1069', NULL, NULL, 'held', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.284073+00', '2026-12-28 23:50:58.284073+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undone', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 36, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-28 23:50:58.234615+00', '2026-12-28 23:50:58.318959+00', NULL, NULL, '2026-12-28 23:50:58.302334+00', '2026-12-28 23:50:58.318959+00', NULL, NULL, NULL, NULL, '{"args":["undone"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undone\""}],"state":{}},"lost":[],"message":"undone","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undone\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undone", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["b8a8d66c-e6ce-488e-891b-4fd45d7a58e8", "e0807426-a2a6-46a7-bcc0-1881073cf2a7"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('undo failed', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 37, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-28 23:50:58.235395+00', '2026-12-28 23:50:58.335544+00', NULL, NULL, '2026-12-28 23:50:58.304201+00', '2026-12-28 23:50:58.335544+00', NULL, NULL, NULL, NULL, '{"args":["undo failed"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undo failed\""}],"state":{}},"lost":[],"message":"undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undo failed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo failed", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["4768d790-2cd0-44cc-8768-519c5d50c88b", "d98aa387-affa-4092-ace4-863fc8fa99dd"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('bought', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 39, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 34, '2026-12-28 23:50:58.237283+00', '2026-12-28 23:50:58.35131+00', NULL, NULL, '2026-12-28 23:50:58.304474+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["bought"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "bought", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('cancelled later', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 40, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 35, '2026-12-28 23:50:58.237928+00', '2026-12-28 23:50:58.356872+00', NULL, NULL, '2026-12-28 23:50:58.304584+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["cancelled later"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "cancelled later", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('within rate', 'stored.announce', 'SUCCESS', 'shop', 0, DEFAULT, 55, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:58.284962+00', '2026-12-28 23:50:58.395637+00', NULL, NULL, '2026-12-28 23:50:58.385508+00', '2026-12-28 23:50:58.395637+00', NULL, NULL, NULL, NULL, '{"args":["within rate","mail"],"kwargs":{}}', '"post within rate"', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('ordered 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 41, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 39, '2026-12-28 23:50:58.238703+00', '2026-12-28 23:50:58.359193+00', NULL, NULL, '2026-12-28 23:50:58.305115+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, '2026-12-28 23:50:58.292456+00'),
	('followed', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 47, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 38, '2026-12-28 23:50:58.252734+00', '2026-12-28 23:50:58.361746+00', NULL, NULL, '2026-12-28 23:50:58.304862+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["first"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, '2026-12-28 23:50:58.292456+00'),
	('customer a 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 51, NULL, NULL, NULL, NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 36, '2026-12-28 23:50:58.276671+00', '2026-12-28 23:50:58.367229+00', NULL, NULL, '2026-12-28 23:50:58.304693+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('customer b 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 53, NULL, NULL, NULL, NULL, NULL, 'customer:b', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 37, '2026-12-28 23:50:58.28298+00', '2026-12-28 23:50:58.370078+00', NULL, NULL, '2026-12-28 23:50:58.304819+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["b 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('b8a8d66c-e6ce-488e-891b-4fd45d7a58e8', 'django_durable.undo', 'SUCCESS', 'shop', 0, DEFAULT, 56, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:58.318471+00', '2026-12-28 23:50:58.401544+00', NULL, NULL, '2026-12-28 23:50:58.385766+00', '2026-12-28 23:50:58.401544+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run b8a8d66c-e6ce-488e-891b-4fd45d7a58e8", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('4768d790-2cd0-44cc-8768-519c5d50c88b', 'django_durable.undo', 'ERROR', 'shop', 0, DEFAULT, 60, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-28 23:50:58.33511+00', '2026-12-28 23:50:58.407669+00', NULL, NULL, '2026-12-28 23:50:58.386104+00', '2026-12-28 23:50:58.40767+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{"origin":{"steps":[1],"then":1}}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "run 4768d790-2cd0-44cc-8768-519c5d50c88b", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('e0807426-a2a6-46a7-bcc0-1881073cf2a7', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 58, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:58.318471+00', '2026-12-28 23:50:58.424706+00', NULL, NULL, '2026-12-28 23:50:58.420119+00', '2026-12-28 23:50:58.424706+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undone"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run b8a8d66c-e6ce-488e-891b-4fd45d7a58e8", "after": "b8a8d66c-e6ce-488e-891b-4fd45d7a58e8", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, '2026-12-28 23:50:58.414275+00'),
	('d98aa387-affa-4092-ace4-863fc8fa99dd', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 62, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:50:58.33511+00', '2026-12-28 23:50:58.428737+00', NULL, NULL, '2026-12-28 23:50:58.419742+00', '2026-12-28 23:50:58.428737+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undo failed"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 4768d790-2cd0-44cc-8768-519c5d50c88b", "after": "4768d790-2cd0-44cc-8768-519c5d50c88b", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, '2026-12-28 23:50:58.414275+00'),
	('over rate', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 68, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 46, '2026-12-28 23:50:58.439562+00', '2026-12-28 23:50:58.458125+00', NULL, NULL, '2026-12-28 23:50:58.449613+00', NULL, NULL, NULL, '2126-12-04 23:50:58.393322+00', NULL, '{"args":["over rate","mail"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '28768e11-e746-4719-ab93-9be8e70fcc6e', NULL, NULL, NULL, NULL, NULL),
	('held step', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 69, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 47, '2026-12-28 23:50:58.468539+00', '2026-12-28 23:50:58.488732+00', NULL, NULL, '2026-12-28 23:50:58.482434+00', NULL, NULL, NULL, '2126-12-04 23:50:58.275836+00', NULL, '{"args":["held step","held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'f05cae9e-3999-4f13-8bc1-384c242d319f', NULL, NULL, NULL, NULL, NULL),
	('batch failed', 'stored.count_rows', 'ERROR', 'shop', 0, DEFAULT, 70, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-28 23:50:58.502421+00', '2026-12-28 23:50:58.52856+00', NULL, NULL, '2026-12-28 23:50:58.512617+00', '2026-12-28 23:50:58.52856+00', NULL, NULL, NULL, NULL, '{"args":["failed"],"kwargs":{}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 100, in count_rows\n    return in_batches(Ledger.objects.filter(step=group), increment, size=2, pause=HOUR)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\nValueError: bad row\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '8407c3ab-a9df-42bb-9006-b491916993d9', NULL, NULL, NULL, NULL, NULL),
	('batch paused', 'stored.count_rows', 'WAITING', 'shop', 0, DEFAULT, 71, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 49, '2026-12-28 23:50:58.53792+00', '2026-12-28 23:50:58.575056+00', NULL, NULL, '2026-12-28 23:50:58.562538+00', NULL, NULL, NULL, '2026-12-29 00:50:58.573776+00', NULL, '{"args":["paused"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'c9c75d96-1ae3-4a78-bec3-7b8165d59ab0', NULL, NULL, NULL, NULL, NULL),
	('async', 'stored.compare', 'WAITING', 'shop', 0, DEFAULT, 73, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 51, '2026-12-28 23:50:58.543806+00', '2026-12-28 23:50:58.592425+00', NULL, NULL, '2026-12-28 23:50:58.562911+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c9c75d96-1ae3-4a78-bec3-7b8165d59ab0', NULL, NULL, NULL, NULL, NULL),
	('selected', 'stored.count_selection', 'WAITING', 'shop', 0, DEFAULT, 72, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 50, '2026-12-28 23:50:58.54129+00', '2026-12-28 23:50:58.584543+00', NULL, NULL, '2026-12-28 23:50:58.562749+00', NULL, NULL, NULL, '2026-12-29 00:50:58.583268+00', NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2bf10-7cea-7da1-9a7c-134cf9f7b1d2","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'c9c75d96-1ae3-4a78-bec3-7b8165d59ab0', NULL, NULL, NULL, NULL, NULL),
	('snoozed', 'stored.watch', 'WAITING', 'shop', 0, DEFAULT, 74, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 52, '2026-12-28 23:50:58.546242+00', '2026-12-28 23:50:58.598686+00', NULL, NULL, '2026-12-28 23:50:58.562934+00', NULL, NULL, NULL, '2026-12-29 00:50:58.596901+00', NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c9c75d96-1ae3-4a78-bec3-7b8165d59ab0', NULL, NULL, NULL, NULL, NULL),
	('replaced', 'stored.hold_turn', 'CANCELLED', 'shop', 0, DEFAULT, 49, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.257549+00', '2026-12-28 23:50:58.629426+00', NULL, NULL, '2026-12-28 23:50:58.305368+00', '2026-12-28 23:50:58.629426+00', NULL, NULL, NULL, NULL, '{"args":["old"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run '''' was cancelled: replaced by run replacement\""}],"state":{"workflow_id":{"value":"\"\""},"reason":{"value":"\"replaced by run replacement\""}}},"lost":[],"message":"run '''' was cancelled: replaced by run replacement","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run '''' was cancelled: replaced by run replacement\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, '{"message "}', NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, '2026-12-28 23:50:58.292456+00'),
	('01a2bf10-7cf5-7220-9479-194838b3946d', 'tests.releases.stored_features.export', 'WAITING', 'shop', 0, DEFAULT, 77, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 0, NULL, 54, '2026-12-28 23:50:58.549329+00', '2026-12-28 23:50:58.607774+00', NULL, NULL, '2026-12-28 23:50:58.563092+00', NULL, NULL, NULL, '2026-12-29 00:50:58.604975+00', 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, 'c9c75d96-1ae3-4a78-bec3-7b8165d59ab0', NULL, NULL, NULL, NULL, '2026-12-28 23:50:58.556681+00'),
	('01a2bf10-7d3d-7076-b7c3-c523e44714ff', 'tests.releases.stored_features.export', 'DELAYED', 'shop', 0, DEFAULT, 79, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', NULL, 0, 2, 0, NULL, NULL, '2026-12-28 23:50:58.621324+00', '2026-12-28 23:50:58.621324+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('follower', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 81, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'followed', NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.623242+00', '2026-12-28 23:50:58.623242+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["second"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('1e9f1f96-a9d2-4910-a13c-8100d94189ef', 'django_durable.undo', 'ENQUEUED', 'shop', 0, DEFAULT, 86, 86, 86, '1194', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.63544+00', '2026-12-28 23:50:58.63544+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 1e9f1f96-a9d2-4910-a13c-8100d94189ef", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('1e4a0176-e9ba-4530-8910-f2c68ff272e4', 'stored.close', 'DELAYED', 'shop', 0, DEFAULT, 88, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.63544+00', '2026-12-28 23:50:58.63544+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 1e9f1f96-a9d2-4910-a13c-8100d94189ef", "after": "1e9f1f96-a9d2-4910-a13c-8100d94189ef", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undo pending', 'stored.buy', 'CANCELLED', 'shop', 0, DEFAULT, 38, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.236545+00', '2026-12-28 23:50:58.635551+00', NULL, NULL, '2026-12-28 23:50:58.304363+00', '2026-12-28 23:50:58.635551+00', NULL, NULL, NULL, NULL, '{"args":["undo pending"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''undo pending'' was cancelled\""}],"state":{"workflow_id":{"value":"\"undo pending\""},"reason":{"value":"\"\""}}},"lost":[],"message":"run ''undo pending'' was cancelled","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''undo pending'' was cancelled\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo pending", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["1e9f1f96-a9d2-4910-a13c-8100d94189ef", "1e4a0176-e9ba-4530-8910-f2c68ff272e4"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, '{"message "}', NULL, '1263fa5f-b9fb-459a-a4a0-26091991864f', NULL, NULL, NULL, NULL, NULL),
	('selected later', 'stored.count_selection', 'ENQUEUED', 'shop', 0, DEFAULT, 90, 90, 90, '1195', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.642675+00', '2026-12-28 23:50:58.642675+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2bf10-7d50-741b-8f17-75dd743e4925","queryset_class":"django.db.models.query:QuerySet"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('replacement', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 83, 83, 83, '1208', NULL, NULL, NULL, DEFAULT, 'replaced', NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.624735+00', '2026-12-28 23:50:58.671654+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["new"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2026-12-28 23:50:58.66995+00'),
	('about Order', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 91, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 55, '2026-12-28 23:50:58.656134+00', '2026-12-28 23:50:58.680526+00', NULL, NULL, '2026-12-28 23:50:58.674739+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Order",1,"default"]},"Order"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Order", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, '2b2a31ed-a6be-4031-bfbf-fad0e9c18249', NULL, NULL, NULL, NULL, NULL),
	('about RushOrder', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 92, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 56, '2026-12-28 23:50:58.658438+00', '2026-12-28 23:50:58.685451+00', NULL, NULL, '2026-12-28 23:50:58.675101+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.RushOrder",2,"default"]},"RushOrder"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about RushOrder", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.order:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, '2b2a31ed-a6be-4031-bfbf-fad0e9c18249', NULL, NULL, NULL, NULL, NULL),
	('about Place', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 93, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 57, '2026-12-28 23:50:58.66062+00', '2026-12-28 23:50:58.690278+00', NULL, NULL, '2026-12-28 23:50:58.675235+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Place",1,"default"]},"Place"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Place", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.place:1", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, '2b2a31ed-a6be-4031-bfbf-fad0e9c18249', NULL, NULL, NULL, NULL, NULL),
	('about Restaurant', 'stored.visit', 'WAITING', 'rows', 0, DEFAULT, 94, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 58, '2026-12-28 23:50:58.663163+00', '2026-12-28 23:50:58.695428+00', NULL, NULL, '2026-12-28 23:50:58.675316+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[{"$":"model","v":["testapp.Restaurant",2,"default"]},"Restaurant"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "about Restaurant", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 4, "durable.about": ["testapp.restaurant:2", "testapp.customer:00000000-0000-0000-0000-000000000001"]}', false, NULL, NULL, NULL, NULL, '2b2a31ed-a6be-4031-bfbf-fad0e9c18249', NULL, NULL, NULL, NULL, NULL),
	('encrypted', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 95, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 59, '2026-12-28 23:50:58.744363+00', '2026-12-28 23:50:58.769245+00', NULL, NULL, '2026-12-28 23:50:58.761267+00', NULL, NULL, NULL, '2026-12-29 00:48:37.742602+00', NULL, 'gAAAAABrMvXiU9gK9hHMTNxBeCOA0RMKpkDT5DJ3eQzcM8BU8GineG31DZdQdtG-opoMoFDGtayXQeZ3ZspfFCrwvnPnjuJK8v_T4Hi6i_3YtwMrEH6A1sPyCEGwKYjDgyosZyimZV2J', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted", "name": "django_durable.undo", "input": "gAAAAABrMvXicrzTQpAAvUzXhk9CYP1PmxLlX_ICLrDECB-DUQVF2g8bq5WcqZQ5J2J7jg7r7Jn-CCa6ceHJj8L_jFyva4JTgjgyYyDWxyQztlEf6q4jhpA=", "serialization": "stored"}, "min_format": 4}', true, NULL, NULL, NULL, NULL, 'f6d2ccff-1290-410e-944e-30df02e7b329', NULL, NULL, NULL, NULL, NULL),
	('encrypted row', 'stored.pay', 'WAITING', 'encrypted', 0, DEFAULT, 96, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 60, '2026-12-28 23:50:58.74695+00', '2026-12-28 23:50:58.787089+00', NULL, NULL, '2026-12-28 23:50:58.761746+00', NULL, NULL, NULL, '2026-12-29 00:48:28.902905+00', NULL, 'gAAAAABrMvXi6BddlUAR3-Xj_LwoxW5z92beQFLM3YK0ECSCSoHtybr87UMo3E8Sztnx1XJT499miUNu4jE3mipXhi6I3uf2GTIZ7UDCzaqM_Q1SukhsTH25CMrPKXigaZP5nCDz6kwRV7G7O52TdRiR5eNRvlRc2iLp8Xe_M8TQitoAJue7GAVIRP69QGwXaX3WMRrPasw9', NULL, NULL, 'stored', NULL, NULL, NULL, '{}', '{"undo": {"run": "encrypted row", "name": "django_durable.undo", "input": "gAAAAABrMvXiGW5P3FVTTaU3iHxK9666pNnyBTq6MvMeUPHOJhNmsaKKNqOc4A8nONYXLoapzgIo40D9P4K8JOiIqGOUGYEAgkzFWapa1wquAuqwr0jKi98=", "serialization": "stored"}, "min_format": 4}', true, NULL, NULL, NULL, NULL, 'f6d2ccff-1290-410e-944e-30df02e7b329', NULL, NULL, NULL, NULL, NULL),
	('1778796a-a77a-49eb-ba7b-74a44a3799e2', 'django_durable.undo', 'ENQUEUED', 'members', 0, DEFAULT, 98, 98, 98, '1252', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.980369+00', '2026-12-28 23:50:58.980369+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"follows": "member", "min_format": 4, "durable.about": ["testapp.customer:00000000-0000-0000-0000-000000000002"]}', true, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('child e', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 106, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 68, '2026-12-28 23:51:00.398978+00', '2026-12-28 23:51:00.47983+00', NULL, NULL, '2026-12-28 23:51:00.444415+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["e"],"kwargs":{}}', NULL, NULL, 'json', 5, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, 'd2303dbf-cb94-49e3-afc3-01bf456222dc', NULL, NULL, NULL, NULL, NULL),
	('member', 'stored.join', 'CANCELLED', 'members', 0, DEFAULT, 97, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:50:58.844741+00', '2026-12-28 23:50:58.980505+00', NULL, NULL, '2026-12-28 23:50:58.882496+00', '2026-12-28 23:50:58.980505+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"model","v":["testapp.Customer",{"$":"uuid","v":"00000000-0000-0000-0000-000000000002"},"default"]}],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''member'' was cancelled: a person that it is about was erased\""}],"state":{"workflow_id":{"value":"\"member\""},"reason":{"value":"\"a person that it is about was erased\""}}},"lost":[],"message":"run ''member'' was cancelled: a person that it is about was erased","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''member'' was cancelled: a person that it is about was erased\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "member", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["1778796a-a77a-49eb-ba7b-74a44a3799e2"], "min_format": 4, "durable.about": ["testapp.customer:00000000-0000-0000-0000-000000000002"]}', false, NULL, NULL, '{"message "}', NULL, 'cce7d9f4-1d52-4230-bb0b-b4db5448f7e1', NULL, NULL, NULL, NULL, NULL),
	('01a2bf10-7f76-7391-960c-563a8b2c53d3', 'django_durable.erase', 'WAITING', 'erasures', 0, DEFAULT, 99, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 62, '2026-12-28 23:50:59.190403+00', '2026-12-28 23:51:00.304737+00', NULL, NULL, '2026-12-28 23:50:59.215582+00', NULL, NULL, NULL, '2026-12-28 23:52:00.298748+00', 'any', '{"args":[["testapp.customer:00000000-0000-0000-0000-000000000002"],null,{"erased":0,"kept":{"encrypted row":"holder","encrypted":"holder","member":"unfinished"},"row_deleted":false}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"run 1778796a-a77a-49eb-ba7b-74a44a3799e2","run encrypted","run encrypted row"}', NULL, '3464a650-7422-4502-914e-5d061a933f0f', NULL, NULL, NULL, NULL, NULL),
	('01a2bf10-7cf3-7899-bb8b-e27a9aa5f7ac', 'tests.releases.stored_features.export', 'ENQUEUED', 'shop', 0, DEFAULT, 100, 100, 100, '1264', NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 2, 0, NULL, NULL, '2026-12-28 23:50:58.547752+00', '2026-12-28 23:51:00.319043+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["retrying"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"export retrying\""}],"state":{}},"lost":[],"message":"export retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 139, in export\n    perform(f\"export {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: export retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001fa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "a955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc"}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"export retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"export retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_features.py\\\", line 139, in export\\n    perform(f\\\"export {order}\\\")\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: export retrying\\n\",\"beside\":{}}", "ended_at": "2026-12-28T23:50:58.602465+00:00", "executor": "c9c75d96-1ae3-4a78-bec3-7b8165d59ab0", "started_at": "2026-12-28T23:50:58.562955+00:00"}]', 'c9c75d96-1ae3-4a78-bec3-7b8165d59ab0', NULL, NULL, NULL, NULL, '2026-12-28 23:50:59.514039+00'),
	('child a', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 102, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 65, '2026-12-28 23:51:00.373584+00', '2026-12-28 23:51:00.45262+00', NULL, NULL, '2026-12-28 23:51:00.444272+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a"],"kwargs":{}}', NULL, NULL, 'json', 1, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, 'd2303dbf-cb94-49e3-afc3-01bf456222dc', NULL, NULL, NULL, NULL, NULL),
	('child c', 'stored.hold_turn', 'WAITING', 'family', 0, DEFAULT, 104, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 67, '2026-12-28 23:51:00.381532+00', '2026-12-28 23:51:00.464096+00', NULL, NULL, '2026-12-28 23:51:00.444384+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["c"],"kwargs":{}}', NULL, NULL, 'json', 3, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, 'd2303dbf-cb94-49e3-afc3-01bf456222dc', NULL, NULL, NULL, NULL, NULL),
	('child b', 'stored.hold_turn', 'SUCCESS', 'family', 0, DEFAULT, 103, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:51:00.377544+00', '2026-12-28 23:51:00.595255+00', NULL, NULL, '2026-12-28 23:51:00.584135+00', '2026-12-28 23:51:00.595255+00', NULL, NULL, NULL, NULL, '{"args":["b"],"kwargs":{}}', '"end b"', NULL, 'json', 2, NULL, NULL, '{}', '{}', true, NULL, 'async parent', NULL, NULL, '4bbe853f-50fa-494d-89bd-3ad001e7689b', NULL, NULL, NULL, NULL, NULL),
	('child d', 'stored.hold_turn', 'SUCCESS', 'family', 0, DEFAULT, 105, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:51:00.394096+00', '2026-12-28 23:51:00.607722+00', NULL, NULL, '2026-12-28 23:51:00.584391+00', '2026-12-28 23:51:00.607722+00', NULL, NULL, NULL, NULL, '{"args":["d"],"kwargs":{}}', '"end d"', NULL, 'json', 4, NULL, NULL, '{}', '{}', false, NULL, 'async parent', NULL, NULL, '4bbe853f-50fa-494d-89bd-3ad001e7689b', NULL, NULL, NULL, NULL, NULL),
	('async parent', 'stored.collect', 'WAITING', 'family', 0, DEFAULT, 101, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 63, '2026-12-28 23:51:00.35086+00', '2026-12-28 23:51:00.687512+00', NULL, NULL, '2026-12-28 23:51:00.627863+00', NULL, NULL, NULL, NULL, 'any', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"run child a","run child c","run child e"}', NULL, '4bbe853f-50fa-494d-89bd-3ad001e7689b', NULL, NULL, NULL, NULL, NULL),
	('f7270d19-52b8-40b9-86b3-6795aa4e1940', 'stored.append', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:51:02.592286+00', '2026-12-28 23:51:02.592286+00', '2026-12-29 00:51:02.589622+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 3"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"f7270d19-52b8-40b9-86b3-6795aa4e1940","shadow":null,"eta":"2026-12-29T00:51:02.589622+00:00","expires":null,"group":"cc1c4bbc-63e4-4f68-ac92-46b05c98b23e","group_index":2,"retries":0,"timelimit":[null,null],"root_id":"f7270d19-52b8-40b9-86b3-6795aa4e1940","parent_id":null,"argsrepr":"([], ''member 3'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"f7270d19-52b8-40b9-86b3-6795aa4e1940","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","group_id":"cc1c4bbc-63e4-4f68-ac92-46b05c98b23e"},"subtask_type":null,"immutable":false}}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery retrying', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2026-12-28 23:51:02.564351+00', '2026-12-28 23:51:02.820934+00', '2026-12-29 00:51:02.793348+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"retrying"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"celery retrying","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery retrying","parent_id":null,"argsrepr":"([], ''retrying'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery retrying","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"retrying\""}],"state":{}},"lost":[],"message":"retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: retrying\\n\",\"beside\":{}}", "ended_at": "2026-12-28T23:51:02.820935+00:00", "executor": "8012ee8d-e7da-4928-878b-d25979a1e837", "started_at": "2026-12-28T23:51:02.673716+00:00"}]', '8012ee8d-e7da-4928-878b-d25979a1e837', NULL, NULL, NULL, NULL, NULL),
	('c85de9f9-cd8a-4c66-894a-209be51debbb', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 110, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:51:02.569263+00', '2026-12-28 23:51:02.835703+00', NULL, NULL, '2026-12-28 23:51:02.673861+00', '2026-12-28 23:51:02.835703+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"link 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"c85de9f9-cd8a-4c66-894a-209be51debbb","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"c85de9f9-cd8a-4c66-894a-209be51debbb","parent_id":null,"argsrepr":"([], ''link 1'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"c85de9f9-cd8a-4c66-894a-209be51debbb","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d"},"subtask_type":null,"immutable":false},{"task":"stored.append_on_retry","args":["link 2"],"kwargs":{},"options":{"task_id":"cee4427a-8d1b-4958-ab94-07d5e752d1f4","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d"},"subtask_type":null,"immutable":false}],"chord":null}}}}', '"[''link 1'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '8012ee8d-e7da-4928-878b-d25979a1e837', NULL, NULL, NULL, NULL, NULL),
	('celery succeeded', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 107, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:51:02.542624+00', '2026-12-28 23:51:02.725622+00', NULL, NULL, '2026-12-28 23:51:02.670965+00', '2026-12-28 23:51:02.725622+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"succeeded"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery succeeded","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery succeeded","parent_id":null,"argsrepr":"([], ''succeeded'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery succeeded","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', '"[''succeeded'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '8012ee8d-e7da-4928-878b-d25979a1e837', NULL, NULL, NULL, NULL, NULL),
	('celery failed', 'stored.decline', 'ERROR', 'celery', 0, DEFAULT, 108, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-28 23:51:02.557552+00', '2026-12-28 23:51:02.772332+00', NULL, NULL, '2026-12-28 23:51:02.673501+00', '2026-12-28 23:51:02.772332+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":["failed"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.decline","id":"celery failed","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery failed","parent_id":null,"argsrepr":"(''failed'',)","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery failed","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"failed\""}],"state":{}},"lost":[],"message":"failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"\nThe recorded error was raised again:\n\nTraceback (most recent call last):\n  File \"celery/app/trace.py\", line 564, in trace_task\n    R = retval = fun(*args, **kwargs)\n                 ^^^^^^^^^^^^^^^^^^^^\n  File \"celery/app/trace.py\", line 883, in __protected_call__\n    return self.run(*args, **kwargs)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^\n  File \"tests/releases/celery_project/tasks.py\", line 36, in decline\n    raise ValueError(name)\nValueError: failed\n","beside":{"origin":{"steps":[1],"then":1}}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["67bde280-5264-4505-a1a1-e39b2f185670"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '8012ee8d-e7da-4928-878b-d25979a1e837', NULL, NULL, NULL, NULL, NULL),
	('7aad927c-a743-414e-b282-04f99fbaab1c', 'stored.append', 'SUCCESS', 'celery', 0, DEFAULT, 112, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:51:02.58563+00', '2026-12-28 23:51:02.867474+00', NULL, NULL, '2026-12-28 23:51:02.678523+00', '2026-12-28 23:51:02.867474+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"7aad927c-a743-414e-b282-04f99fbaab1c","shadow":null,"eta":null,"expires":null,"group":"cc1c4bbc-63e4-4f68-ac92-46b05c98b23e","group_index":1,"retries":0,"timelimit":[null,null],"root_id":"7aad927c-a743-414e-b282-04f99fbaab1c","parent_id":null,"argsrepr":"([], ''member 2'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"7aad927c-a743-414e-b282-04f99fbaab1c","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","group_id":"cc1c4bbc-63e4-4f68-ac92-46b05c98b23e"},"subtask_type":null,"immutable":false}}}}}', '"[''member 2'']"', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '8012ee8d-e7da-4928-878b-d25979a1e837', NULL, NULL, NULL, NULL, NULL),
	('67bde280-5264-4505-a1a1-e39b2f185670', 'celery.report_ending', 'SUCCESS', 'celery', 100, DEFAULT, 113, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-28 23:51:02.768338+00', '2026-12-28 23:51:02.969843+00', NULL, NULL, '2026-12-28 23:51:02.908442+00', '2026-12-28 23:51:02.969843+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '8012ee8d-e7da-4928-878b-d25979a1e837', NULL, NULL, NULL, NULL, NULL),
	('4f860961-d24c-471c-8352-b58982e15be7', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2026-12-28 23:51:02.582193+00', '2026-12-28 23:51:02.857721+00', '2026-12-29 00:51:02.843111+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"member 1"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"4f860961-d24c-471c-8352-b58982e15be7","shadow":null,"eta":null,"expires":null,"group":"cc1c4bbc-63e4-4f68-ac92-46b05c98b23e","group_index":0,"retries":0,"timelimit":[null,null],"root_id":"4f860961-d24c-471c-8352-b58982e15be7","parent_id":null,"argsrepr":"([], ''member 1'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"4f860961-d24c-471c-8352-b58982e15be7","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":{"task":"stored.append","args":["body"],"kwargs":{},"options":{"task_id":"celery chord","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","group_id":"cc1c4bbc-63e4-4f68-ac92-46b05c98b23e"},"subtask_type":null,"immutable":false}}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"member 1\""}],"state":{}},"lost":[],"message":"member 1","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: member 1\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"member 1\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"member 1\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: member 1\\n\",\"beside\":{}}", "ended_at": "2026-12-28T23:51:02.857722+00:00", "executor": "8012ee8d-e7da-4928-878b-d25979a1e837", "started_at": "2026-12-28T23:51:02.673992+00:00"}]', '8012ee8d-e7da-4928-878b-d25979a1e837', NULL, NULL, NULL, NULL, NULL),
	('cee4427a-8d1b-4958-ab94-07d5e752d1f4', 'stored.append_on_retry', 'DELAYED', 'celery', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 0, NULL, NULL, '2026-12-28 23:51:02.831141+00', '2026-12-28 23:51:03.001615+00', '2026-12-29 00:51:02.981115+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[["link 1"],"link 2"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append_on_retry","id":"cee4427a-8d1b-4958-ab94-07d5e752d1f4","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"c85de9f9-cd8a-4c66-894a-209be51debbb","parent_id":"c85de9f9-cd8a-4c66-894a-209be51debbb","argsrepr":"([''link 1''], ''link 2'')","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"cee4427a-8d1b-4958-ab94-07d5e752d1f4","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":[{"task":"stored.append","args":["link 3"],"kwargs":{},"options":{"task_id":"celery chain","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d"},"subtask_type":null,"immutable":false}],"chord":null}}}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"link 2\""}],"state":{}},"lost":[],"message":"link 2","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"ConnectionError: link 2\n","beside":{}}', 'json', NULL, NULL, NULL, '{"sent_by": "c85de9f9-cd8a-4c66-894a-209be51debbb-1-c7ce66d0"}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"link 2\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"link 2\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"ConnectionError: link 2\\n\",\"beside\":{}}", "ended_at": "2026-12-28T23:51:03.001615+00:00", "executor": "8012ee8d-e7da-4928-878b-d25979a1e837", "started_at": "2026-12-28T23:51:02.909004+00:00"}]', '8012ee8d-e7da-4928-878b-d25979a1e837', NULL, NULL, NULL, NULL, NULL),
	('cf16cb8d-a3ef-4aa9-a427-712867f3bb7e', 'celery.report_ending', 'ENQUEUED', 'celery', 100, DEFAULT, 116, 116, 116, '1376', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:51:03.05038+00', '2026-12-28 23:51:03.05038+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3600, "follows": "celery revoked", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery revoked', 'stored.append', 'CANCELLED', 'celery', 0, DEFAULT, 115, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:51:03.031369+00', '2026-12-28 23:51:03.05075+00', NULL, NULL, NULL, '2026-12-28 23:51:03.05075+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"revoked"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery revoked","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery revoked","parent_id":null,"argsrepr":"[[], ''revoked'']","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery revoked","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"run ''celery revoked'' was cancelled: revoked\""}],"state":{"workflow_id":{"value":"\"celery revoked\""},"reason":{"value":"\"revoked\""}}},"lost":[],"message":"run ''celery revoked'' was cancelled: revoked","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: run ''celery revoked'' was cancelled: revoked\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "follow_ups": ["cf16cb8d-a3ef-4aa9-a427-712867f3bb7e"], "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('celery queued', 'stored.append', 'ENQUEUED', 'celery', 0, DEFAULT, 117, 117, 117, '1379', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-28 23:51:03.059269+00', '2026-12-28 23:51:03.059269+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{"args":[[],"queued"],"kwargs":{},"envelope":{"body":null,"content-encoding":"utf-8","content-type":"application/json","headers":{"lang":"py","task":"stored.append","id":"celery queued","shadow":null,"eta":null,"expires":null,"group":null,"group_index":null,"retries":0,"timelimit":[null,null],"root_id":"celery queued","parent_id":null,"argsrepr":"[[], ''queued'']","kwargsrepr":"{}","origin":"gen4201@released","ignore_result":false,"replaced_task_nesting":0,"stamped_headers":null,"stamps":{}},"properties":{"correlation_id":"celery queued","reply_to":"b9e62b65-0c2d-3779-a841-6dd75f07040d","delivery_mode":2,"delivery_info":{"exchange":"","routing_key":"celery"},"priority":0},"queue":"celery","canvas":{"callbacks":null,"errbacks":null,"chain":null,"chord":null}}}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"keep": 3110400000, "min_format": 3, "on_failure": {"name": "celery.report_ending", "input": "{\"args\":[],\"kwargs\":{}}", "headers": {"keep": 3600}, "priority": 100, "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('public.django_migrations_id_seq', 56, true);
SELECT pg_catalog.setval('public.durable_arrival_seq', 1, false);
SELECT pg_catalog.setval('public.durable_celery_chordmember_id_seq', 1, true);
SELECT pg_catalog.setval('public.durable_claim_seq', 76, true);
SELECT pg_catalog.setval('public.durable_line_seq', 117, true);
SELECT pg_catalog.setval('public.durable_message_id_seq', 6, true);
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
