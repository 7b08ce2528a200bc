SELECT pg_catalog.set_config('search_path', '', false);
CREATE FUNCTION public.durable_check_format() RETURNS trigger
    LANGUAGE plpgsql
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
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = kind || ' must hold something visible';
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
    PERFORM durable_check_identifier('workflow id', new_id);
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
        PERFORM pg_notify('durable_line', '');
        RETURN new_id;
    END IF;
    SELECT w.name INTO found_name FROM durable_workflow_status AS w WHERE w.id = new_id;
    IF found_name = $1 THEN
        RETURN new_id;
    ELSIF found_name IS NOT NULL THEN
        RAISE EXCEPTION USING ERRCODE = 'unique_violation',
            MESSAGE = 'workflow id ' || new_id || ' already belongs to a run of ' || found_name;
    END IF;
    RAISE EXCEPTION USING ERRCODE = 'unique_violation',
        MESSAGE = 'queue ' || $2 || ' already has an active workflow with deduplication_id ' || coalesce($10, '');
END
$_$;
CREATE FUNCTION public.durable_hold_new_run() RETURNS trigger
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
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
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
DECLARE
    planned jsonb;
    previous text := NEW.id;
    new_id text;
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
            || jsonb_build_object('follows', NEW.id, 'min_format', NEW.headers -> 'min_format');
        WITH given AS (
            SELECT
                new_id AS id, new_headers AS headers, p.name, p.input, p.serialization, p.limit_key,
                coalesce(p.queue, NEW.queue) AS queue, coalesce(p.partition_key, NEW.partition_key) AS partition_key,
                coalesce(p.priority, 0) AS priority, coalesce(p.max_attempts, 1) AS max_attempts,
                make_interval(secs => p.timeout) AS timeout, '{}'::jsonb AS attributes, NULL::timestamptz AS due,
                NULL AS deduplication_id, NULL AS app_version, NULL AS forked_from, NULL AS parent_id, NULL::int AS parent_step, NULL AS schedule_name, NULL::timestamptz AS deadline,
NULL::timestamptz AS expires_at
            FROM jsonb_to_record(planned) AS p (
                name text, input text, serialization text, queue text, priority int, partition_key text,
                limit_key text, max_attempts int, timeout float8
            )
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
) AS numbered;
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
    AS $$
BEGIN
    IF OLD.headers #>> '{undo,run}' = OLD.id AND OLD.status IN ('ERROR', 'CANCELLED') THEN
        RETURN NULL;
    END IF;
    RETURN NEW;
END
$$;
CREATE FUNCTION public.durable_register_first_format() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.format := 1;
    NEW.is_worker := true;
    RETURN NEW;
END
$$;
CREATE FUNCTION public.durable_schedule_changed() RETURNS trigger
    LANGUAGE plpgsql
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
        RAISE EXCEPTION USING ERRCODE = 'no_data_found', MESSAGE = 'no workflow has the id ' || coalesce($1, 'null');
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
        PERFORM pg_notify('durable_line', '');
    END IF;
    RETURN sent;
END
$_$;
CREATE FUNCTION public.durable_track_turn() RETURNS trigger
    LANGUAGE plpgsql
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
            SET state = excluded.state, position = excluded.position, change_seq = excluded.change_seq;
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
WITH (autovacuum_vacuum_scale_factor='0.01', autovacuum_analyze_scale_factor='0.01', autovacuum_vacuum_insert_scale_factor='0.01', autovacuum_vacuum_insert_threshold='1000');
COMMENT ON COLUMN public.durable_workflow_status.name IS 'Registered name of the workflow function';
COMMENT ON COLUMN public.durable_workflow_status.priority IS 'Higher first';
COMMENT ON COLUMN public.durable_workflow_status.seq IS 'Place in line, kept for life';
COMMENT ON COLUMN public.durable_workflow_status.line IS 'seq while ENQUEUED, else null';
COMMENT ON COLUMN public.durable_workflow_status.group_line IS 'seq while ENQUEUED, else null';
COMMENT ON COLUMN public.durable_workflow_status.enqueued_xid IS 'Transaction that enqueued the row; null unless ENQUEUED';
COMMENT ON COLUMN public.durable_workflow_status.arrival IS 'Order of entering the line; null unless ENQUEUED';
COMMENT ON COLUMN public.durable_workflow_status.group_key IS 'What fairness is fair between';
COMMENT ON COLUMN public.durable_workflow_status.attempt IS 'Failed runs of the body';
COMMENT ON COLUMN public.durable_workflow_status.claims IS 'Dispatches since the last reset';
COMMENT ON COLUMN public.durable_workflow_status.claim_seq IS 'Order of claims; null unless it takes a place in limits';
COMMENT ON COLUMN public.durable_workflow_status.expires_at IS 'Cancelled if not started by then';
COMMENT ON COLUMN public.durable_workflow_status.started_at IS 'Last claim';
COMMENT ON COLUMN public.durable_workflow_status.timeout IS 'From the claim';
COMMENT ON COLUMN public.durable_workflow_status.awaited IS 'Somebody waits for the outcome';
COMMENT ON COLUMN public.durable_workflow_status.wait_topics IS 'What ends a wait for several things';
COMMENT ON COLUMN public.durable_workflow_status.failed_attempts IS 'Attempts that a retry followed: executor, started_at, error';
COMMENT ON COLUMN public.durable_workflow_status.last_executor IS 'Executor that ran it last, kept after the end';
COMMENT ON COLUMN public.durable_workflow_status.cancelled_claim IS 'Cancelled under a body that may still work, on `executor`';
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
COMMENT ON COLUMN public.durable_step_output.key IS 'Which task called, or the key given; null: the number tells';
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
    workflow_id text NOT NULL
);
COMMENT ON COLUMN public.durable_undo.step IS 'Number of the call to undo';
COMMENT ON COLUMN public.durable_undo.name IS 'Module and name of the step that undoes it';
COMMENT ON COLUMN public.durable_undo.key IS 'The same for all attempts of one call';
ALTER TABLE public.durable_undo ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.durable_undo_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
INSERT INTO public.django_migrations VALUES
	(18, 'durable', '0001_initial', '2026-12-26 18:29:39.556023+00'),
	(19, 'durable', '0002_limits_that_count', '2026-12-26 18:29:39.583494+00'),
	(20, 'durable', '0003_waits_for_several', '2026-12-26 18:29:39.600876+00'),
	(21, 'durable', '0004_rare_ends', '2026-12-26 18:29:39.609522+00'),
	(22, 'durable', '0005_delays_in_seconds', '2026-12-26 18:29:39.61208+00'),
	(23, 'durable', '0006_names_that_show', '2026-12-26 18:29:39.614534+00'),
	(24, 'durable', '0007_attempts_on_record', '2026-12-26 18:29:39.631412+00'),
	(25, 'durable', '0008_workers_tell_what_they_exclude', '2026-12-26 18:29:39.638368+00'),
	(26, 'durable', '0009_find_failures_and_keys', '2026-12-26 18:29:39.682779+00'),
	(27, 'durable', '0010_schedules_that_fire', '2026-12-26 18:29:39.695692+00'),
	(28, 'durable', '0011_keys_of_calls', '2026-12-26 18:29:39.706931+00'),
	(29, 'durable', '0012_places_of_cancelled_runs', '2026-12-26 18:29:39.743254+00'),
	(30, 'durable', '0013_no_arrivals', '2026-12-26 18:29:39.765622+00'),
	(31, 'durable', '0014_rights_of_commands', '2026-12-26 18:29:39.792988+00'),
	(32, 'durable', '0015_one_insert_of_runs', '2026-12-26 18:29:39.796101+00'),
	(33, 'durable', '0016_unstarted_runs_and_workers', '2026-12-26 18:29:39.81987+00'),
	(34, 'durable', '0017_formats', '2026-12-26 18:29:39.851767+00'),
	(35, 'durable', '0018_fingerprints', '2026-12-26 18:29:39.861734+00'),
	(36, 'durable', '0019_identifier_characters', '2026-12-26 18:29:39.864517+00'),
	(37, 'durable', '0020_unique_calls', '2026-12-26 18:29:39.911533+00'),
	(38, 'durable', '0021_schedule_start_times', '2026-12-26 18:29:39.918336+00'),
	(39, 'durable', '0022_activity_and_lost_workers', '2026-12-26 18:29:39.995851+00'),
	(40, 'durable', '0023_turns', '2026-12-26 18:29:40.004738+00'),
	(41, 'durable', '0024_follow_ups', '2026-12-26 18:29:40.01983+00'),
	(42, 'durable', '0025_step_limits', '2026-12-26 18:29:40.026606+00'),
	(43, 'durable', '0026_limit_patterns', '2026-12-26 18:29:40.034909+00');
INSERT INTO public.durable_event VALUES
	('stage', '"begun"', 'json', '2026-12-26 18:29:41.802347+00', 'step'),
	('stage', '"begun"', 'json', '2026-12-26 18:29:41.890115+00', 'parked'),
	('stage', '"begun"', 'json', '2026-12-26 18:29:41.98824+00', 'time'),
	('stage', '"begun"', 'json', '2026-12-26 18:29:42.00207+00', 'message'),
	('stage', '"begun"', 'json', '2026-12-26 18:29:42.010902+00', 'timeout'),
	('stage', '"begun"', 'json', '2026-12-26 18:29:42.021335+00', 'children'),
	('stage', '"begun"', 'json', '2026-12-26 18:29:42.029643+00', 'event'),
	('stage', '"begun"', 'json', '2026-12-26 18:29:42.037632+00', 'retry'),
	('stage', '"ended"', 'json', '2026-12-26 18:29:42.087895+00', 'nothing'),
	('stage', '"begun"', 'json', '2026-12-26 18:29:41.971248+00', 'forked'),
	('progress', '0.4', 'json', '2026-12-26 18:29:42.434788+00', 'batch paused'),
	('progress', '0.4', 'json', '2026-12-26 18:29:42.440934+00', 'selected');
INSERT INTO public.durable_event_history VALUES
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:41.802409+00', 'step'),
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:41.890127+00', 'parked'),
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:41.971248+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:41.98825+00', 'time'),
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:42.002079+00', 'message'),
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:42.010911+00', 'timeout'),
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:42.021349+00', 'children'),
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:42.029652+00', 'event'),
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:42.037641+00', 'retry'),
	('stage', 10, '"ended"', 'json', '2026-12-26 18:29:42.087909+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-26 18:29:41.971248+00', 'forked'),
	('progress', 2, '0.4', 'json', '2026-12-26 18:29:42.434802+00', 'batch paused'),
	('progress', 2, '0.4', 'json', '2026-12-26 18:29:42.440946+00', 'selected');
INSERT INTO public.durable_executor VALUES
	('1363497a-f824-4def-89f7-68970c23773c', 'released', 29399, NULL, '[]', '2026-12-26 18:29:41.749289+00', '2026-12-26 18:29:41.749289+00', '2026-12-26 18:30:11.749289+00', '[]', true, 3, 10, 1000, NULL);
INSERT INTO public.durable_limit VALUES
	('stripe', 1, 2, '36500 days', false),
	('customer:*', 1, NULL, NULL, true),
	('mail', NULL, 1, '36500 days', false);
INSERT INTO public.durable_limit_hold VALUES
	('held', '2126-12-02 18:29:42.25236+00');
INSERT INTO public.durable_message VALUES
	(1, 'a', '1', 'json', NULL, '2026-12-26 18:29:42.152115+00', 3, 'branches'),
	(2, '', '"yes"', 'json', NULL, '2026-12-26 18:29:42.185915+00', 2, '01a2b39d-a2a6-7bd1-b902-368ef559daa9'),
	(3, 'other', '"unread"', 'json', 'once', '2026-12-26 18:29:42.236304+00', NULL, 'time'),
	(4, 'a', '1', 'json', NULL, '2026-12-26 18:29:42.414996+00', 2, 'async');
INSERT INTO public.durable_queue VALUES
	('default', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-26 18:29:40.099513+00', '2026-12-26 18:29:40.099527+00'),
	('mail', 2, NULL, 5, '00:01:00', NULL, NULL, NULL, NULL, true, NULL, NULL, true, false, '2026-12-26 18:29:41.932553+00', '2026-12-26 18:29:41.932565+00'),
	('closed', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-26 18:29:41.936117+00', NULL, true, false, '2026-12-26 18:29:41.934448+00', '2026-12-26 18:29:41.934456+00'),
	('shop', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-26 18:29:42.238484+00', '2026-12-26 18:29:42.238495+00');
INSERT INTO public.durable_rate_start VALUES
	(1, 'limitstripe', '2026-12-26 18:29:42.064639+00'),
	(2, 'limitmail', '2026-12-26 18:29:42.313616+00');
INSERT INTO public.durable_rate_waiter VALUES
	(1, 'mail', 'over rate-1-72231043', 'over rate', 'post', 1, '2126-12-02 18:29:42.313616+00'),
	(2, 'held', 'held step-1-72231043', 'held step', 'post', 1, '2126-12-02 18:29:42.25236+00');
INSERT INTO public.durable_schedule VALUES
	('paused', 'stored.report', NULL, '30 2 * * mon', NULL, 'Asia/Tokyo', '{"args":[],"kwargs":{"value":{"$":"timedelta","v":[1,0,0]}}}', 'json', 'latest', '00:01:00', '2026-12-26 18:29:40.155121+00', NULL, NULL, false, '2026-12-26 18:29:40.15323+00', '2026-12-26 18:29:40.153237+00', NULL, '{}', NULL, '2026-12-26 18:29:40.155051+00'),
	('yearly', 'stored.report', NULL, '0 0 1 1 *', NULL, 'UTC', '{"args":["declared"],"kwargs":{}}', 'json', 'latest', NULL, '2026-12-26 18:29:40.160042+00', NULL, NULL, true, '2026-12-26 18:29:40.158383+00', '2026-12-26 18:29:40.15839+00', NULL, '{}', NULL, '2026-12-26 18:29:40.159976+00'),
	('often', 'stored.report', NULL, NULL, '00:00:01', 'UTC', '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', 'json', 'latest', NULL, NULL, '2026-12-26 18:29:41+00', NULL, false, '2026-12-26 18:29:40.150141+00', '2026-12-26 18:29:40.150149+00', '2026-12-26 18:29:42+00', '{"priority": 7}', NULL, '2026-12-26 18:29:40.15038+00');
INSERT INTO public.durable_step_output VALUES
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.802248+00', '2026-12-26 18:29:41.802248+00', 'step', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.80575+00', '2026-12-26 18:29:41.80575+00', 'step', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.807295+00', '2026-12-26 18:29:41.807349+00', 'step', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.811303+00', '2026-12-26 18:29:41.814409+00', 'step', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.818781+00', '2026-12-26 18:29:41.818781+00', 'step', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-26 18:29:41.816736+00', '2026-12-26 18:29:41.822335+00', 'step', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:41.823528+00', '2026-12-26 18:29:41.823795+00', 'step', NULL, NULL),
	(8, 'durable.enqueue', '"step-8"', NULL, 'json', 'step-8', 1, '2026-12-26 18:29:41.82939+00', '2026-12-26 18:29:41.829391+00', 'step', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.829408+00', '2026-12-26 18:29:41.829409+00', 'step', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'step-8', 1, '2026-12-26 18:29:41.848429+00', '2026-12-26 18:29:41.84843+00', 'step', NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.890093+00', '2026-12-26 18:29:41.890093+00', 'parked', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.893038+00', '2026-12-26 18:29:41.893038+00', 'parked', NULL, NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.971228+00', '2026-12-26 18:29:41.971228+00', 'nothing', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.972639+00', '2026-12-26 18:29:41.972639+00', 'nothing', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.973916+00', '2026-12-26 18:29:41.973947+00', 'nothing', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.975134+00', '2026-12-26 18:29:41.975207+00', 'nothing', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.977038+00', '2026-12-26 18:29:41.977038+00', 'nothing', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-26 18:29:41.975902+00', '2026-12-26 18:29:41.978175+00', 'nothing', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:41.978922+00', '2026-12-26 18:29:41.979092+00', 'nothing', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.979732+00', '2026-12-26 18:29:41.979732+00', 'nothing', NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-26 18:29:41.982243+00', '2026-12-26 18:29:41.982243+00', 'nothing', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.98823+00', '2026-12-26 18:29:41.98823+00', 'time', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.988975+00', '2026-12-26 18:29:41.988975+00', 'time', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.989492+00', '2026-12-26 18:29:41.989521+00', 'time', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.990009+00', '2026-12-26 18:29:41.990064+00', 'time', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.991683+00', '2026-12-26 18:29:41.991683+00', 'time', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-26 18:29:41.990653+00', '2026-12-26 18:29:41.992886+00', 'time', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:41.993596+00', '2026-12-26 18:29:41.993781+00', 'time', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.99439+00', '2026-12-26 18:29:41.99439+00', 'time', NULL, NULL),
	(8, 'durable.enqueue', '"time-8"', NULL, 'json', 'time-8', 1, '2026-12-26 18:29:41.996994+00', '2026-12-26 18:29:41.996995+00', 'time', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.002062+00', '2026-12-26 18:29:42.002062+00', 'message', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.002741+00', '2026-12-26 18:29:42.002742+00', 'message', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.003216+00', '2026-12-26 18:29:42.003239+00', 'message', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.003705+00', '2026-12-26 18:29:42.003755+00', 'message', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.004955+00', '2026-12-26 18:29:42.004955+00', 'message', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-26 18:29:42.004273+00', '2026-12-26 18:29:42.005729+00', 'message', NULL, NULL),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.292851+00', '2026-12-26 18:29:42.29356+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}'),
	(1, 'record', '"begin 1"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.295217+00', '2026-12-26 18:29:42.295232+00', 'ordered 1', NULL, NULL),
	(1, 'record', '"begin first"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.296897+00', '2026-12-26 18:29:42.296912+00', 'followed', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:42.006396+00', '2026-12-26 18:29:42.00653+00', 'message', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.00743+00', '2026-12-26 18:29:42.007431+00', 'message', NULL, NULL),
	(8, 'durable.enqueue', '"message-8"', NULL, 'json', 'message-8', 1, '2026-12-26 18:29:42.008591+00', '2026-12-26 18:29:42.008591+00', 'message', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.010893+00', '2026-12-26 18:29:42.010894+00', 'timeout', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.011555+00', '2026-12-26 18:29:42.011555+00', 'timeout', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.011985+00', '2026-12-26 18:29:42.012+00', 'timeout', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.012483+00', '2026-12-26 18:29:42.012524+00', 'timeout', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.013556+00', '2026-12-26 18:29:42.013556+00', 'timeout', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-26 18:29:42.013058+00', '2026-12-26 18:29:42.014492+00', 'timeout', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:42.015174+00', '2026-12-26 18:29:42.015295+00', 'timeout', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.016634+00', '2026-12-26 18:29:42.016634+00', 'timeout', NULL, NULL),
	(8, 'durable.enqueue', '"timeout-8"', NULL, 'json', 'timeout-8', 1, '2026-12-26 18:29:42.017715+00', '2026-12-26 18:29:42.017716+00', 'timeout', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.02132+00', '2026-12-26 18:29:42.02132+00', 'children', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.022057+00', '2026-12-26 18:29:42.022057+00', 'children', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.022545+00', '2026-12-26 18:29:42.022561+00', 'children', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.023036+00', '2026-12-26 18:29:42.023077+00', 'children', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.024119+00', '2026-12-26 18:29:42.024119+00', 'children', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-26 18:29:42.023644+00', '2026-12-26 18:29:42.024946+00', 'children', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:42.025607+00', '2026-12-26 18:29:42.025735+00', 'children', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.0263+00', '2026-12-26 18:29:42.0263+00', 'children', NULL, NULL),
	(8, 'durable.enqueue', '"children-8"', NULL, 'json', 'children-8', 1, '2026-12-26 18:29:42.027457+00', '2026-12-26 18:29:42.027457+00', 'children', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.029635+00', '2026-12-26 18:29:42.029635+00', 'event', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.030316+00', '2026-12-26 18:29:42.030316+00', 'event', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.030768+00', '2026-12-26 18:29:42.030783+00', 'event', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.031258+00', '2026-12-26 18:29:42.031299+00', 'event', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.032327+00', '2026-12-26 18:29:42.032327+00', 'event', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-26 18:29:42.031869+00', '2026-12-26 18:29:42.033145+00', 'event', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:42.033803+00', '2026-12-26 18:29:42.033915+00', 'event', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.034477+00', '2026-12-26 18:29:42.034477+00', 'event', NULL, NULL),
	(8, 'durable.enqueue', '"event-8"', NULL, 'json', 'event-8', 1, '2026-12-26 18:29:42.035537+00', '2026-12-26 18:29:42.035537+00', 'event', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.037624+00', '2026-12-26 18:29:42.037624+00', 'retry', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.038296+00', '2026-12-26 18:29:42.038296+00', 'retry', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.038746+00', '2026-12-26 18:29:42.03876+00', 'retry', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.039232+00', '2026-12-26 18:29:42.039273+00', 'retry', NULL, NULL),
	(1, 'record', '"begin old"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.298561+00', '2026-12-26 18:29:42.298575+00', 'replaced', NULL, NULL),
	(1, 'record', '"begin a 1"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.300221+00', '2026-12-26 18:29:42.300236+00', 'customer a 1', NULL, NULL),
	(1, 'record', '"begin b 1"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.302001+00', '2026-12-26 18:29:42.302014+00', 'customer b 1', NULL, NULL),
	(1, 'post', '"post within rate"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.314159+00', '2026-12-26 18:29:42.314179+00', 'within rate', NULL, NULL),
	(1, 'refund', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.317059+00', '2026-12-26 18:29:42.317076+00', '163e30bd-3164-4bd8-8adc-7e1c3bd90206', NULL, NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "step": "shaky", "max_attempts": 3, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.040284+00', '2026-12-26 18:29:42.040284+00', 'retry', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-26 18:29:42.039819+00', '2026-12-26 18:29:42.041114+00', 'retry', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:42.041779+00', '2026-12-26 18:29:42.04189+00', 'retry', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.042452+00', '2026-12-26 18:29:42.042453+00', 'retry', NULL, NULL),
	(8, 'durable.enqueue', '"retry-8"', NULL, 'json', 'retry-8', 1, '2026-12-26 18:29:42.043514+00', '2026-12-26 18:29:42.043515+00', 'retry', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'fetch', '"a 1"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.046073+00', '2026-12-26 18:29:42.046408+00', 'branches', '/branch.1:1', NULL),
	(2, 'fetch', '"b 1"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.046275+00', '2026-12-26 18:29:42.046897+00', 'branches', '/branch.2:1', NULL),
	(1, 'work', '"before"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.050482+00', '2026-12-26 18:29:42.050497+00', 'fails', NULL, NULL),
	(2, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:42.051248+00', '2026-12-26 18:29:42.051373+00', 'fails', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'nothing-8', 1, '2026-12-26 18:29:42.08711+00', '2026-12-26 18:29:42.087111+00', 'nothing', NULL, NULL),
	(10, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.087887+00', '2026-12-26 18:29:42.087887+00', 'nothing', NULL, NULL),
	(11, 'durable.close_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.088585+00', '2026-12-26 18:29:42.088585+00', 'nothing', NULL, NULL),
	(12, 'work', '"last"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.089056+00', '2026-12-26 18:29:42.089076+00', 'nothing', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'time-8', 1, '2026-12-26 18:29:42.091884+00', '2026-12-26 18:29:42.091884+00', 'time', NULL, NULL),
	(10, 'durable.sleep', '1798313382.092299', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.092714+00', '2026-12-26 18:29:42.092714+00', 'time', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'message-8', 1, '2026-12-26 18:29:42.095923+00', '2026-12-26 18:29:42.095924+00', 'message', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'timeout-8', 1, '2026-12-26 18:29:42.099454+00', '2026-12-26 18:29:42.099455+00', 'timeout', NULL, NULL),
	(11, 'durable.recv.timer', '1798313382.100885', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.101283+00', '2026-12-26 18:29:42.101283+00', 'timeout', NULL, NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'children-8', 1, '2026-12-26 18:29:42.104782+00', '2026-12-26 18:29:42.104782+00', 'children', NULL, NULL),
	(10, 'durable.enqueue', '"child"', NULL, 'json', 'child', 1, '2026-12-26 18:29:42.107337+00', '2026-12-26 18:29:42.107337+00', 'children', NULL, '{"keys": ["18047ee17a8bac731eef"]}'),
	(11, 'durable.enqueue', '"children-11"', NULL, 'json', 'children-11', 1, '2026-12-26 18:29:42.108575+00', '2026-12-26 18:29:42.108576+00', 'children', NULL, '{"keys": ["a0fe835dfdc301b96518"]}'),
	(9, 'durable.result', '"child"', NULL, 'json', 'event-8', 1, '2026-12-26 18:29:42.115552+00', '2026-12-26 18:29:42.115552+00', 'event', NULL, NULL);
INSERT INTO public.durable_step_output VALUES
	(9, 'durable.result', '"child"', NULL, 'json', 'retry-8', 1, '2026-12-26 18:29:42.119162+00', '2026-12-26 18:29:42.119163+00', 'retry', NULL, NULL),
	(-10, 'durable.retries', '{"until": 1798313299.5309281, "failures": 1, "step": "later", "max_attempts": 2, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"later\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"later\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 73, in later\\n    raise ConnectionError(name)\\nConnectionError: later\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.120441+00', '2026-12-26 18:29:42.120441+00', 'retry', NULL, NULL),
	(3, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.168197+00', '2026-12-26 18:29:42.168197+00', 'branches', '/branch.1:2', NULL),
	(7, 'fetch', '"a 2"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.168864+00', '2026-12-26 18:29:42.168974+00', 'branches', '/branch.1:4', NULL),
	(1, 'ask', '"ended"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.208049+00', '2026-12-26 18:29:42.208069+00', '01a2b39d-a2a6-7bd1-b902-368ef559daa9', '=ended:1', NULL),
	(2, 'durable.recv', '"yes"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.208836+00', '2026-12-26 18:29:42.208836+00', '01a2b39d-a2a6-7bd1-b902-368ef559daa9', '=ended:2', NULL),
	(1, 'ask', '"waiting"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.210549+00', '2026-12-26 18:29:42.210564+00', '01a2b39d-a2ac-72b0-b7de-1a5f04a74299', '=waiting:1', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.971228+00', '2026-12-26 18:29:41.971228+00', 'forked', NULL, NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.972639+00', '2026-12-26 18:29:41.972639+00', 'forked', NULL, NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.973916+00', '2026-12-26 18:29:41.973947+00', 'forked', NULL, NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.975134+00', '2026-12-26 18:29:41.975207+00', 'forked', NULL, NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-26 18:29:41.975902+00', '2026-12-26 18:29:41.978175+00', 'forked', NULL, NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:41.978922+00', '2026-12-26 18:29:41.979092+00', 'forked', NULL, NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-26 18:29:41.979732+00', '2026-12-26 18:29:41.979732+00', 'forked', NULL, NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-26 18:29:41.982243+00', '2026-12-26 18:29:41.982243+00', 'forked', NULL, '{"keys": ["bdad57bcd11733dfd517"]}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.268729+00', '2026-12-26 18:29:42.268864+00', 'undone', NULL, '{"undone_with": "undone"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.271861+00', '2026-12-26 18:29:42.273191+00', 'undone', NULL, '{"undone_with": "undone"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.278127+00', '2026-12-26 18:29:42.278213+00', 'undo failed', NULL, '{"undone_with": "undo failed"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.279758+00', '2026-12-26 18:29:42.280463+00', 'undo failed', NULL, '{"undone_with": "undo failed"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.283372+00', '2026-12-26 18:29:42.28345+00', 'undo pending', NULL, '{"undone_with": "undo pending"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.284904+00', '2026-12-26 18:29:42.285604+00', 'undo pending', NULL, '{"undone_with": "undo pending"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.287389+00', '2026-12-26 18:29:42.287465+00', 'bought', NULL, '{"undone_with": "bought"}'),
	(2, 'charge', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.28892+00', '2026-12-26 18:29:42.289634+00', 'bought', NULL, '{"undone_with": "bought"}'),
	(1, 'reserve', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.291337+00', '2026-12-26 18:29:42.291411+00', 'cancelled later', NULL, '{"undone_with": "cancelled later"}'),
	(2, 'release', 'null', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.31758+00', '2026-12-26 18:29:42.317624+00', '163e30bd-3164-4bd8-8adc-7e1c3bd90206', NULL, NULL),
	(1, 'refund', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:42.320592+00', '2026-12-26 18:29:42.320759+00', '1dc01cbc-d9b4-401d-9322-a0b1d4f25582', NULL, NULL),
	(1, 'record', '"close undone"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.332432+00', '2026-12-26 18:29:42.332466+00', '32d18b1a-52ad-4967-9f95-f8fdd821d61c', NULL, NULL),
	(1, 'record', '"close undo failed"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.335318+00', '2026-12-26 18:29:42.335335+00', '9f767ed7-891f-4471-9469-8352ffea1ea7', NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 0, "is_done": false, "after": null, "last": 10}', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.399218+00', '2026-12-26 18:29:42.399218+00', 'batch failed', NULL, NULL),
	(2, 'increment', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"django_durable/workflows/steps/attempts.py\", line 109, in attempt\n    return self.invoke(), None\n           ^^^^^^^^^^^^^\n  File \"django_durable/workflows/steps/batches.py\", line 295, in invoke\n    with running_step(step):\n  File \"django_durable/workflows/runtime/context.py\", line 125, in __enter__\n    interrupt(self._step, \"before\")\n  File \"django_durable/testing/faults.py\", line 142, in interrupt\n    raise fault\nValueError: bad row\n","beside":{}}', 'json', NULL, 1, '2026-12-26 18:29:42.401185+00', '2026-12-26 18:29:42.401429+00', 'batch failed', NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 2, "last": 5}', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.431752+00', '2026-12-26 18:29:42.433877+00', 'batch paused', NULL, NULL),
	(1, 'durable.batches:increment', '{"total": 5, "rows": 2, "is_done": false, "after": 12, "last": null}', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.438066+00', '2026-12-26 18:29:42.440019+00', 'selected', NULL, NULL),
	(1, 'quote', '"quote first"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.44368+00', '2026-12-26 18:29:42.443801+00', 'async', NULL, NULL),
	(2, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.445189+00', '2026-12-26 18:29:42.445189+00', 'async', '/branch.1:1', NULL),
	(6, 'quote', '"quote a"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.445854+00', '2026-12-26 18:29:42.446069+00', 'async', '/branch.1:3', NULL),
	(1, 'durable.now', '"2026-12-26T18:29:42.448275+00:00"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.448686+00', '2026-12-26 18:29:42.448686+00', 'snoozed', NULL, NULL),
	(2, 'durable.uuid4', '"d341d351-5a1f-4b73-a865-1a3d02565eff"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.44918+00', '2026-12-26 18:29:42.44918+00', 'snoozed', NULL, NULL),
	(3, 'durable.random', '0.13638837312318175', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.449638+00', '2026-12-26 18:29:42.449638+00', 'snoozed', NULL, NULL),
	(4, 'record', '"2026-12-26 18:29:42.448275+00:00 d341d351-5a1f-4b73-a865-1a3d02565eff 0.13638837312318175"', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.450075+00', '2026-12-26 18:29:42.450091+00', 'snoozed', NULL, NULL),
	(2, 'durable.recv.timer', '1798313382.455441', NULL, 'json', NULL, 1, '2026-12-26 18:29:42.45582+00', '2026-12-26 18:29:42.45582+00', '01a2b39d-a391-7dde-b64d-17bc0fbdafab', NULL, NULL);
INSERT INTO public.durable_stream_entry VALUES
	('log', 0, 2, '"step"', 'json', false, '2026-12-26 18:29:41.805679+00', 'step'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-26 18:29:41.893019+00', 'parked'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-26 18:29:41.972628+00', 'nothing'),
	('log', 0, 2, '"time"', 'json', false, '2026-12-26 18:29:41.988965+00', 'time'),
	('log', 0, 2, '"message"', 'json', false, '2026-12-26 18:29:42.002732+00', 'message'),
	('log', 0, 2, '"timeout"', 'json', false, '2026-12-26 18:29:42.011545+00', 'timeout'),
	('log', 0, 2, '"children"', 'json', false, '2026-12-26 18:29:42.022046+00', 'children'),
	('log', 0, 2, '"event"', 'json', false, '2026-12-26 18:29:42.030306+00', 'event'),
	('log', 0, 2, '"retry"', 'json', false, '2026-12-26 18:29:42.038286+00', 'retry'),
	('log', 1, 11, NULL, 'json', true, '2026-12-26 18:29:42.088598+00', 'nothing'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-26 18:29:41.972628+00', 'forked'),
	('durable.selection:01a2b39d-a38a-7422-a578-03d4d287a00f', 0, 0, '[11, 12, 13, 14, 15]', 'json', false, '2026-12-26 18:29:42.411707+00', 'selected'),
	('durable.selection:01a2b39d-a3cb-7853-90bf-6db356f6007b', 0, 0, '[16, 17, 18, 19, 20]', 'json', false, '2026-12-26 18:29:42.476824+00', 'selected later');
INSERT INTO public.durable_turn VALUES
	('ordered 1', 'limit account', 'current', 38, NULL),
	('followed', 'deduplication shopfollowed', 'current', 44, NULL),
	('ordered 2', 'limit account', 'waiting', 40, NULL),
	('ordered 3', 'limit account', 'waiting', 42, NULL),
	('01a2b39d-a390-7b24-82aa-1876d9f5a525', 'deduplication shopa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc', 'current', 72, NULL),
	('01a2b39d-a391-7dde-b64d-17bc0fbdafab', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'current', 74, NULL),
	('01a2b39d-a3c0-7d26-9860-90e3517a1568', 'deduplication shopf455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', 'waiting', 76, 77),
	('follower', 'deduplication shopfollowed', 'waiting', 78, 79),
	('replacement', 'deduplication shopreplaced', 'waiting', 80, 81),
	('replaced', 'deduplication shopreplaced', 'left', 46, 82),
	('4060514e-c93b-4492-b6c6-305bca99c161', 'run 4060514e-c93b-4492-b6c6-305bca99c161', 'current', 83, 84),
	('f94f3206-765a-420e-95a3-334a87750334', 'run 4060514e-c93b-4492-b6c6-305bca99c161', 'waiting', -4611686018427387819, 86);
INSERT INTO public.durable_undo VALUES
	(1, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["undone"],"kwargs":{}}', 'json', 'undone'),
	(2, 2, 'charge', 'tests.releases.stored_features:refund', '9b3eb90e3ac707693b71', '{"args":["undone"],"kwargs":{}}', 'json', 'undone'),
	(3, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["undo failed"],"kwargs":{}}', 'json', 'undo failed'),
	(4, 2, 'charge', 'tests.releases.stored_features:refund', 'e0aef1437b2392cb278f', '{"args":["undo failed"],"kwargs":{}}', 'json', 'undo failed'),
	(5, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["undo pending"],"kwargs":{}}', 'json', 'undo pending'),
	(6, 2, 'charge', 'tests.releases.stored_features:refund', 'ee3bece2e1c870c33dae', '{"args":["undo pending"],"kwargs":{}}', 'json', 'undo pending'),
	(7, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["bought"],"kwargs":{}}', 'json', 'bought'),
	(8, 2, 'charge', 'tests.releases.stored_features:refund', 'bb40f4bf2b49ca9db9af', '{"args":["bought"],"kwargs":{}}', 'json', 'bought'),
	(9, 1, 'reserve', 'tests.releases.stored_features:release', NULL, '{"args":["cancelled later"],"kwargs":{}}', 'json', 'cancelled later'),
	(10, 2, 'charge', 'tests.releases.stored_features:refund', '476c00c0897713a22071', '{"args":["cancelled later"],"kwargs":{}}', 'json', 'cancelled later');
INSERT INTO public.durable_workflow_status VALUES
	('sched-often-2026-12-26T18:29:41Z', 'stored.report', 'SUCCESS', 'default', 7, DEFAULT, 1, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:41.003079+00', '2026-12-26 18:29:41.100282+00', NULL, NULL, '2026-12-26 18:29:41.094498+00', '2026-12-26 18:29:41.100282+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', '{"$":"tuple","v":[{"$":"decimal","v":"1.10"},{"$":"datetime","v":"2026-12-26T18:29:41+00:00"}]}', NULL, 'json', NULL, NULL, 'often', '{}', '{"occurrence": "2026-12-26T18:29:41Z"}', false, NULL, NULL, NULL, NULL, '1f8feee9-de4e-444f-af5f-393fbdf468db', NULL, NULL, NULL, NULL, NULL),
	('step-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 3, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:41.827314+00', '2026-12-26 18:29:41.840067+00', NULL, NULL, '2026-12-26 18:29:41.83453+00', '2026-12-26 18:29:41.840067+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'step', NULL, NULL, '1363497a-f824-4def-89f7-68970c23773c', NULL, NULL, NULL, NULL, NULL),
	('step', 'stored.everything', 'PENDING', 'default', 0, DEFAULT, 2, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, 'f530891a-9868-59eb-d45a-fbe92bb40b26', 2, '2026-12-26 18:29:41.193802+00', '2026-12-26 18:29:41.841211+00', NULL, NULL, '2026-12-26 18:29:41.841211+00', NULL, NULL, NULL, NULL, NULL, '{"args":["step"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, '1363497a-f824-4def-89f7-68970c23773c', NULL, NULL, NULL, '1363497a-f824-4def-89f7-68970c23773c', NULL, NULL, NULL, NULL, NULL),
	('parked', 'stored.everything', 'MAX_RECOVERY_ATTEMPTS_EXCEEDED', 'default', 0, DEFAULT, 4, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 3, NULL, NULL, '2026-12-26 18:29:41.86354+00', '2026-12-26 18:29:41.92342+00', NULL, NULL, '2026-12-26 18:29:41.920202+00', '2026-12-26 18:29:41.92342+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowParked","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowParked","args":[{"value":"\"workflow ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\""}],"state":{"workflow_id":{"value":"\"parked\""}}},"lost":[],"message":"workflow ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowParked: workflow ''parked'' was quarantined because its worker crashed too many times. Find the cause, then resume it.\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'fd96f7ab-c74d-49e0-ab4f-be98216231c5', NULL, NULL, NULL, '[{"at": "2026-12-26T18:29:41.89684+00:00", "event": "recover", "worker": "released:29294", "started_at": "2026-12-26T18:29:41.884995+00:00", "heartbeat_at": "2026-12-26T18:29:41.865962+00:00"}, {"at": "2026-12-26T18:29:41.914672+00:00", "event": "recover", "worker": "released:29294", "started_at": "2026-12-26T18:29:41.909406+00:00", "heartbeat_at": "2026-12-26T18:29:41.865962+00:00"}]', NULL),
	('time', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 6, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 8, '2026-12-26 18:29:41.941374+00', '2026-12-26 18:29:42.093863+00', NULL, NULL, '2026-12-26 18:29:42.082524+00', NULL, NULL, NULL, '2026-12-26 19:29:42.092299+00', NULL, '{"args":["time"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('message', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 7, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 9, '2026-12-26 18:29:41.942078+00', '2026-12-26 18:29:42.097018+00', NULL, NULL, '2026-12-26 18:29:42.08255+00', NULL, NULL, NULL, NULL, 'message go', '{"args":["message"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('timeout', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 8, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 10, '2026-12-26 18:29:41.942792+00', '2026-12-26 18:29:42.102395+00', NULL, NULL, '2026-12-26 18:29:42.082575+00', NULL, NULL, NULL, '2026-12-26 19:29:42.100885+00', 'message never', '{"args":["timeout"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('event', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 10, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 12, '2026-12-26 18:29:41.944266+00', '2026-12-26 18:29:42.116784+00', NULL, NULL, '2026-12-26 18:29:42.082612+00', NULL, NULL, NULL, NULL, 'any', '{"args":["event"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"event child word","run child"}', NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('children', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 9, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 11, '2026-12-26 18:29:41.943509+00', '2026-12-26 18:29:42.142588+00', NULL, NULL, '2026-12-26 18:29:42.138368+00', NULL, NULL, NULL, NULL, 'run child', '{"args":["children"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('nothing', 'stored.everything', 'SUCCESS', 'default', 0, DEFAULT, 5, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:41.940563+00', '2026-12-26 18:29:42.089814+00', NULL, NULL, '2026-12-26 18:29:42.082336+00', '2026-12-26 18:29:42.089814+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', '["plain","atomic","retried",404,true,"child",null,"last"]', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, '[{"at": "2026-12-26T18:29:42.2268+00:00", "run": "forked", "step": 9, "event": "fork"}]', NULL),
	('values', 'stored.keeps', 'SUCCESS', 'default', 5, DEFAULT, 14, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:41.94807+00', '2026-12-26 18:29:41.969433+00', NULL, NULL, '2026-12-26 18:29:41.9639+00', '2026-12-26 18:29:41.969433+00', NULL, NULL, NULL, NULL, '{"args":[{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":["a",1]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model","v":["durable.Queue","default","default"]}}],"kwargs":{}}', '{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":["a",1]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model.lazy","v":["durable.Queue","default","default"]}}', NULL, 'json', NULL, NULL, NULL, '{"tenant": "blue"}', '{}', false, NULL, NULL, NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('message-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 18, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.008014+00', '2026-12-26 18:29:42.071593+00', NULL, NULL, '2026-12-26 18:29:42.06426+00', '2026-12-26 18:29:42.071593+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'message', NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('timeout-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 19, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.017177+00', '2026-12-26 18:29:42.072737+00', NULL, NULL, '2026-12-26 18:29:42.064279+00', '2026-12-26 18:29:42.072737+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'timeout', NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('children-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 20, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.026819+00', '2026-12-26 18:29:42.073858+00', NULL, NULL, '2026-12-26 18:29:42.064296+00', '2026-12-26 18:29:42.073859+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('event-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 21, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.03499+00', '2026-12-26 18:29:42.074975+00', NULL, NULL, '2026-12-26 18:29:42.064314+00', '2026-12-26 18:29:42.074975+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'event', NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('retry-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 22, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.042974+00', '2026-12-26 18:29:42.076084+00', NULL, NULL, '2026-12-26 18:29:42.064332+00', '2026-12-26 18:29:42.076084+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'retry', NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('fails', 'stored.fails', 'ERROR', 'default', 0, DEFAULT, 13, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-26 18:29:41.946152+00', '2026-12-26 18:29:42.052564+00', NULL, NULL, '2026-12-26 18:29:41.963884+00', '2026-12-26 18:29:42.052564+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 149, in fails\n    declines(\"final\")\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('limited 1', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 15, NULL, NULL, NULL, NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:41.948719+00', '2026-12-26 18:29:42.067966+00', NULL, NULL, '2026-12-26 18:29:42.063967+00', '2026-12-26 18:29:42.067966+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('nothing-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 16, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:41.980736+00', '2026-12-26 18:29:42.069175+00', NULL, NULL, '2026-12-26 18:29:42.064211+00', '2026-12-26 18:29:42.069175+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'nothing', NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('time-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 17, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:41.995753+00', '2026-12-26 18:29:42.070463+00', NULL, NULL, '2026-12-26 18:29:42.06424+00', '2026-12-26 18:29:42.070463+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'time', NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('branches', 'stored.branches', 'WAITING', 'default', 0, DEFAULT, 12, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 14, '2026-12-26 18:29:41.945578+00', '2026-12-26 18:29:42.170411+00', NULL, NULL, '2026-12-26 18:29:42.162307+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'bcd70eb4-31d9-450b-9534-5cd89c9afd40', NULL, NULL, NULL, NULL, NULL),
	('retry', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 11, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 13, '2026-12-26 18:29:41.944846+00', '2026-12-26 18:29:42.121402+00', NULL, NULL, '2026-12-26 18:29:42.082631+00', NULL, NULL, NULL, '2026-12-26 19:28:19.530928+00', NULL, '{"args":["retry"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('child', 'stored.hears', 'WAITING', 'default', 0, DEFAULT, 23, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 26, '2026-12-26 18:29:42.106667+00', '2026-12-26 18:29:42.131051+00', NULL, NULL, '2026-12-26 18:29:42.128674+00', NULL, NULL, NULL, NULL, 'message go', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', 10, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('children-11', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 24, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.108005+00', '2026-12-26 18:29:42.13238+00', NULL, NULL, '2026-12-26 18:29:42.128513+00', '2026-12-26 18:29:42.13238+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', 11, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '7de525d0-df7f-421e-9cd6-715c778f9697', NULL, NULL, NULL, NULL, NULL),
	('01a2b39d-a2a6-7bd1-b902-368ef559daa9', 'tests.releases.stored_schedules.confirm', 'SUCCESS', 'default', 0, DEFAULT, 25, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 1, NULL, NULL, '2026-12-26 18:29:42.182889+00', '2026-12-26 18:29:42.209637+00', NULL, NULL, '2026-12-26 18:29:42.199906+00', '2026-12-26 18:29:42.209637+00', NULL, NULL, NULL, NULL, '{"args":["ended"],"kwargs":{}}', '["ended","yes"]', NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "1e4e6fcb4815ddb8e66f16e55f510a8233826cf19408bfb60b3bfb41d91c8610"}', false, NULL, NULL, NULL, NULL, '03a9d6e8-8a7a-442d-acc9-b59a81349a08', NULL, NULL, NULL, NULL, NULL),
	('01a2b39d-a2ac-72b0-b7de-1a5f04a74299', 'tests.releases.stored_schedules.confirm', 'WAITING', 'default', 0, DEFAULT, 26, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["waiting"], {}]', NULL, 0, 2, 0, NULL, 28, '2026-12-26 18:29:42.188297+00', '2026-12-26 18:29:42.21201+00', NULL, NULL, '2026-12-26 18:29:42.200093+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "d7984b5ae65fde173d422c26ec18667ee4d2827b3cceb376da1e24bd37965d5e"}', false, NULL, NULL, NULL, NULL, '03a9d6e8-8a7a-442d-acc9-b59a81349a08', NULL, NULL, NULL, NULL, NULL),
	('01a2b39d-a2cd-7751-a410-6af39cc94820', 'tests.releases.stored_schedules.confirm', 'ENQUEUED', 'default', 3, DEFAULT, 27, 27, 27, '2078', NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["ready"], {}]', NULL, 0, 2, 0, NULL, NULL, '2026-12-26 18:29:42.221593+00', '2026-12-26 18:29:42.221593+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["ready"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "unique_call": "5730340ca9453d957857e3961f3dfe24234169c618a2edcec4292ca48deaf0f9"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('forked', 'stored.everything', 'ENQUEUED', 'default', 0, DEFAULT, 28, 28, 28, '2079', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.222918+00', '2026-12-26 18:29:42.222918+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, NULL, 'json', NULL, 'nothing', NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('cancelled', 'stored.keeps', 'CANCELLED', 'default', 0, DEFAULT, 29, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.227404+00', '2026-12-26 18:29:42.228657+00', NULL, NULL, NULL, '2026-12-26 18:29:42.228657+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"workflow ''cancelled'' was cancelled: not needed\""}],"state":{"workflow_id":{"value":"\"cancelled\""},"reason":{"value":"\"not needed\""}}},"lost":[],"message":"workflow ''cancelled'' was cancelled: not needed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: workflow ''cancelled'' was cancelled: not needed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2b39d-a2d7-7c02-8866-428ffc0ea5f2', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["stored.keeps", "key"]', NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.231916+00', '2026-12-26 18:29:42.231916+00', '2126-12-02 18:29:42.231916+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"bounces": true}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('delayed', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'held', NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.233501+00', '2026-12-26 18:29:42.233501+00', '2126-12-02 18:29:42.233501+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('closed', 'stored.keeps', 'ENQUEUED', 'closed', 0, DEFAULT, 30, 30, 30, '2084', NULL, 'p', NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.234218+00', '2026-12-26 18:29:42.234218+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 2', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 31, 31, 31, '2085', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.234799+00', '2026-12-26 18:29:42.234799+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 3', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 32, 32, 32, '2086', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.235351+00', '2026-12-26 18:29:42.235351+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 2', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 40, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.2434+00', '2026-12-26 18:29:42.2434+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ordered 3', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 42, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.244045+00', '2026-12-26 18:29:42.244045+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('customer a 2', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 49, 49, 49, '2106', NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.253322+00', '2026-12-26 18:29:42.253322+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["a 2"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('held run', 'stored.hold_turn', 'ENQUEUED', 'shop', 0, DEFAULT, 51, 51, 51, '2108', NULL, NULL, 'held', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.254408+00', '2026-12-26 18:29:42.254408+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undone', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 33, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-26 18:29:42.239309+00', '2026-12-26 18:29:42.274328+00', NULL, NULL, '2026-12-26 18:29:42.266386+00', '2026-12-26 18:29:42.274328+00', NULL, NULL, NULL, NULL, '{"args":["undone"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undone\""}],"state":{}},"lost":[],"message":"undone","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undone\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undone", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["163e30bd-3164-4bd8-8adc-7e1c3bd90206", "32d18b1a-52ad-4967-9f95-f8fdd821d61c"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('customer a 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 48, NULL, NULL, NULL, NULL, NULL, 'customer:a', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 34, '2026-12-26 18:29:42.252759+00', '2026-12-26 18:29:42.301171+00', NULL, NULL, '2026-12-26 18:29:42.267436+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["a 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('within rate', 'stored.announce', 'SUCCESS', 'shop', 0, DEFAULT, 52, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.254982+00', '2026-12-26 18:29:42.314918+00', NULL, NULL, '2026-12-26 18:29:42.31004+00', '2026-12-26 18:29:42.314918+00', NULL, NULL, NULL, NULL, '{"args":["within rate","mail"],"kwargs":{}}', '"post within rate"', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('undo failed', 'stored.buy', 'ERROR', 'shop', 0, DEFAULT, 34, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-26 18:29:42.23989+00', '2026-12-26 18:29:42.281434+00', NULL, NULL, '2026-12-26 18:29:42.267168+00', '2026-12-26 18:29:42.281434+00', NULL, NULL, NULL, NULL, '{"args":["undo failed"],"kwargs":{"fails":true}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"undo failed\""}],"state":{}},"lost":[],"message":"undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 65, in buy\n    raise ValueError(order)\nValueError: undo failed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo failed", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["1dc01cbc-d9b4-401d-9322-a0b1d4f25582", "9f767ed7-891f-4471-9469-8352ffea1ea7"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('bought', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 36, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 32, '2026-12-26 18:29:42.241061+00', '2026-12-26 18:29:42.290441+00', NULL, NULL, '2026-12-26 18:29:42.267326+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["bought"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "bought", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('cancelled later', 'stored.buy', 'WAITING', 'shop', 0, DEFAULT, 37, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 33, '2026-12-26 18:29:42.241629+00', '2026-12-26 18:29:42.294373+00', NULL, NULL, '2026-12-26 18:29:42.267384+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["cancelled later"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "cancelled later", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('ordered 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 38, NULL, NULL, NULL, NULL, NULL, 'account', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 37, '2026-12-26 18:29:42.242228+00', '2026-12-26 18:29:42.29601+00', NULL, NULL, '2026-12-26 18:29:42.267616+00', NULL, NULL, NULL, NULL, 'message ', '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "limit account", "min_format": 3}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, '2026-12-26 18:29:42.260261+00'),
	('followed', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 44, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 36, '2026-12-26 18:29:42.24485+00', '2026-12-26 18:29:42.297703+00', NULL, NULL, '2026-12-26 18:29:42.267486+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["first"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, '2026-12-26 18:29:42.260261+00'),
	('customer b 1', 'stored.hold_turn', 'WAITING', 'shop', 0, DEFAULT, 50, NULL, NULL, NULL, NULL, NULL, 'customer:b', DEFAULT, NULL, NULL, 0, 1, 0, NULL, 35, '2026-12-26 18:29:42.253857+00', '2026-12-26 18:29:42.302811+00', NULL, NULL, '2026-12-26 18:29:42.267461+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["b 1"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('163e30bd-3164-4bd8-8adc-7e1c3bd90206', 'django_durable.undo', 'SUCCESS', 'shop', 0, DEFAULT, 53, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.273951+00', '2026-12-26 18:29:42.318487+00', NULL, NULL, '2026-12-26 18:29:42.31021+00', '2026-12-26 18:29:42.318487+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', 'null', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 163e30bd-3164-4bd8-8adc-7e1c3bd90206", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('1dc01cbc-d9b4-401d-9322-a0b1d4f25582', 'django_durable.undo', 'ERROR', 'shop', 0, DEFAULT, 57, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-26 18:29:42.281072+00', '2026-12-26 18:29:42.321868+00', NULL, NULL, '2026-12-26 18:29:42.310312+00', '2026-12-26 18:29:42.321869+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"refund undo failed\""}],"state":{}},"lost":[],"message":"refund undo failed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 47, in refund\n    perform(f\"refund {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: refund undo failed\n","beside":{"origin":{"steps":[1],"then":1}}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "run 1dc01cbc-d9b4-401d-9322-a0b1d4f25582", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('32d18b1a-52ad-4967-9f95-f8fdd821d61c', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 55, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.273951+00', '2026-12-26 18:29:42.333214+00', NULL, NULL, '2026-12-26 18:29:42.329815+00', '2026-12-26 18:29:42.333214+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undone"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 163e30bd-3164-4bd8-8adc-7e1c3bd90206", "after": "163e30bd-3164-4bd8-8adc-7e1c3bd90206", "follows": "undone", "min_format": 3}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, '2026-12-26 18:29:42.326198+00'),
	('9f767ed7-891f-4471-9469-8352ffea1ea7', 'stored.close', 'SUCCESS', 'shop', 0, DEFAULT, 59, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-26 18:29:42.281072+00', '2026-12-26 18:29:42.336038+00', NULL, NULL, '2026-12-26 18:29:42.330046+00', '2026-12-26 18:29:42.336038+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', '"close undo failed"', NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 1dc01cbc-d9b4-401d-9322-a0b1d4f25582", "after": "1dc01cbc-d9b4-401d-9322-a0b1d4f25582", "follows": "undo failed", "min_format": 3}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, '2026-12-26 18:29:42.326198+00'),
	('over rate', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 65, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 44, '2026-12-26 18:29:42.343939+00', '2026-12-26 18:29:42.357925+00', NULL, NULL, '2026-12-26 18:29:42.351896+00', NULL, NULL, NULL, '2126-12-02 18:29:42.313616+00', NULL, '{"args":["over rate","mail"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '33db0385-1c49-4cd6-acb8-1480dd36b7d7', NULL, NULL, NULL, NULL, NULL),
	('held step', 'stored.announce', 'WAITING', 'shop', 0, DEFAULT, 66, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 45, '2026-12-26 18:29:42.365535+00', '2026-12-26 18:29:42.377543+00', NULL, NULL, '2026-12-26 18:29:42.373371+00', NULL, NULL, NULL, '2126-12-02 18:29:42.25236+00', NULL, '{"args":["held step","held"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'df983d0a-719a-4ca8-8e30-f2df35ea5a7c', NULL, NULL, NULL, NULL, NULL),
	('batch failed', 'stored.count_rows', 'ERROR', 'shop', 0, DEFAULT, 67, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-26 18:29:42.387793+00', '2026-12-26 18:29:42.40258+00', NULL, NULL, '2026-12-26 18:29:42.395662+00', '2026-12-26 18:29:42.40258+00', NULL, NULL, NULL, NULL, '{"args":["failed"],"kwargs":{}}', NULL, '{"type":"builtins:ValueError","bases":["builtins:Exception"],"whole":{"class":"builtins:ValueError","args":[{"value":"\"bad row\""}],"state":{}},"lost":[],"message":"bad row","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 100, in count_rows\n    return in_batches(Ledger.objects.filter(step=group), increment, size=2, pause=HOUR)\n           ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^\nValueError: bad row\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, '08615a11-bf85-41c0-9d20-c967fdd7be99', NULL, NULL, NULL, NULL, NULL),
	('batch paused', 'stored.count_rows', 'WAITING', 'shop', 0, DEFAULT, 68, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 47, '2026-12-26 18:29:42.409662+00', '2026-12-26 18:29:42.436036+00', NULL, NULL, '2026-12-26 18:29:42.427819+00', NULL, NULL, NULL, '2026-12-26 19:29:42.435092+00', NULL, '{"args":["paused"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'aef8f6b6-3496-47d4-84c9-2d7b3bbeb56a', NULL, NULL, NULL, NULL, NULL),
	('selected', 'stored.count_selection', 'WAITING', 'shop', 0, DEFAULT, 69, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 48, '2026-12-26 18:29:42.412157+00', '2026-12-26 18:29:42.442182+00', NULL, NULL, '2026-12-26 18:29:42.427978+00', NULL, NULL, NULL, '2026-12-26 19:29:42.441256+00', NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2b39d-a38a-7422-a578-03d4d287a00f"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, 'aef8f6b6-3496-47d4-84c9-2d7b3bbeb56a', NULL, NULL, NULL, NULL, NULL),
	('async', 'stored.compare', 'WAITING', 'shop', 0, DEFAULT, 70, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 49, '2026-12-26 18:29:42.414038+00', '2026-12-26 18:29:42.447506+00', NULL, NULL, '2026-12-26 18:29:42.428066+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'aef8f6b6-3496-47d4-84c9-2d7b3bbeb56a', NULL, NULL, NULL, NULL, NULL),
	('snoozed', 'stored.watch', 'DELAYED', 'shop', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.415808+00', '2026-12-26 18:29:42.451488+00', '2026-12-26 19:29:42.451488+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'aef8f6b6-3496-47d4-84c9-2d7b3bbeb56a', NULL, NULL, NULL, NULL, NULL),
	('01a2b39d-a390-7b24-82aa-1876d9f5a525', 'tests.releases.stored_features.export', 'DELAYED', 'shop', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 2, 1, NULL, NULL, '2026-12-26 18:29:42.416882+00', '2026-12-26 18:29:42.453959+00', '2026-12-26 18:29:43.37849+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["retrying"],"kwargs":{}}', NULL, '{"type":"builtins:ConnectionError","bases":["builtins:OSError","builtins:Exception"],"whole":{"class":"builtins:ConnectionError","args":[{"value":"\"export retrying\""}],"state":{}},"lost":[],"message":"export retrying","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_features.py\", line 139, in export\n    perform(f\"export {order}\")\n  File \"tests/releases/stored_features.py\", line 25, in perform\n    raise ConnectionError(effect)\nConnectionError: export retrying\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001fa955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "a955c89684de9ee6fb515dee933bc511bc2231812ae76d71e296edc07b9472fc"}', false, NULL, NULL, NULL, '[{"error": "{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\",\"builtins:Exception\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"export retrying\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"export retrying\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_features.py\\\", line 139, in export\\n    perform(f\\\"export {order}\\\")\\n  File \\\"tests/releases/stored_features.py\\\", line 25, in perform\\n    raise ConnectionError(effect)\\nConnectionError: export retrying\\n\",\"beside\":{}}", "ended_at": "2026-12-26T18:29:42.453959+00:00", "executor": "aef8f6b6-3496-47d4-84c9-2d7b3bbeb56a", "started_at": "2026-12-26T18:29:42.428104+00:00"}]', 'aef8f6b6-3496-47d4-84c9-2d7b3bbeb56a', NULL, NULL, NULL, NULL, '2026-12-26 18:29:42.423481+00'),
	('01a2b39d-a391-7dde-b64d-17bc0fbdafab', 'tests.releases.stored_features.export', 'WAITING', 'shop', 0, DEFAULT, 74, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 0, NULL, 52, '2026-12-26 18:29:42.41804+00', '2026-12-26 18:29:42.457462+00', NULL, NULL, '2026-12-26 18:29:42.428201+00', NULL, NULL, NULL, '2026-12-26 19:29:42.455441+00', 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, 'aef8f6b6-3496-47d4-84c9-2d7b3bbeb56a', NULL, NULL, NULL, NULL, '2026-12-26 18:29:42.423481+00'),
	('01a2b39d-a3c0-7d26-9860-90e3517a1568', 'tests.releases.stored_features.export', 'DELAYED', 'shop', 0, DEFAULT, 76, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c', NULL, 0, 2, 0, NULL, NULL, '2026-12-26 18:29:42.465005+00', '2026-12-26 18:29:42.465005+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}, "turn": "deduplication shop\u001ff455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c", "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}, "unique_call": "f455b943ebdeef882ef4aa620e84c1c14241a923aa7dce35a7f3ff2783e8180c"}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('follower', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 78, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'followed', NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.465944+00', '2026-12-26 18:29:42.465944+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["second"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001ffollowed", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('replacement', 'stored.hold_turn', 'DELAYED', 'shop', 0, DEFAULT, 80, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'replaced', NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.466758+00', '2026-12-26 18:29:42.466758+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["new"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('replaced', 'stored.hold_turn', 'CANCELLED', 'shop', 0, DEFAULT, 46, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.245688+00', '2026-12-26 18:29:42.469323+00', NULL, NULL, '2026-12-26 18:29:42.267707+00', '2026-12-26 18:29:42.469323+00', NULL, NULL, NULL, NULL, '{"args":["old"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"workflow '''' was cancelled: replaced by run replacement\""}],"state":{"workflow_id":{"value":"\"\""},"reason":{"value":"\"replaced by run replacement\""}}},"lost":[],"message":"workflow '''' was cancelled: replaced by run replacement","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: workflow '''' was cancelled: replaced by run replacement\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"turn": "deduplication shop\u001freplaced", "min_format": 3}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, '2026-12-26 18:29:42.260261+00'),
	('4060514e-c93b-4492-b6c6-305bca99c161', 'django_durable.undo', 'ENQUEUED', 'shop', 0, DEFAULT, 83, 83, 83, '2227', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.472391+00', '2026-12-26 18:29:42.472391+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 4060514e-c93b-4492-b6c6-305bca99c161", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('f94f3206-765a-420e-95a3-334a87750334', 'stored.close', 'DELAYED', 'shop', 0, DEFAULT, 85, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.472391+00', '2026-12-26 18:29:42.472391+00', '9800-01-01 00:00:00+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"turn": "run 4060514e-c93b-4492-b6c6-305bca99c161", "after": "4060514e-c93b-4492-b6c6-305bca99c161", "follows": "undo pending", "min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('undo pending', 'stored.buy', 'CANCELLED', 'shop', 0, DEFAULT, 35, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.240502+00', '2026-12-26 18:29:42.472519+00', NULL, NULL, '2026-12-26 18:29:42.267239+00', '2026-12-26 18:29:42.472519+00', NULL, NULL, NULL, NULL, '{"args":["undo pending"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"workflow ''undo pending'' was cancelled\""}],"state":{"workflow_id":{"value":"\"undo pending\""},"reason":{"value":"\"\""}}},"lost":[],"message":"workflow ''undo pending'' was cancelled","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: workflow ''undo pending'' was cancelled\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{"undo": {"run": "undo pending", "name": "django_durable.undo", "input": "{\"args\":[],\"kwargs\":{}}", "serialization": "json"}, "follow_ups": ["4060514e-c93b-4492-b6c6-305bca99c161", "f94f3206-765a-420e-95a3-334a87750334"], "min_format": 3, "on_failure": {"name": "stored.close", "input": "{\"args\":[],\"kwargs\":{}}", "max_attempts": 1, "serialization": "json"}}', false, NULL, NULL, NULL, NULL, '52ab5a52-726b-4f60-a31d-30803b626616', NULL, NULL, NULL, NULL, NULL),
	('selected later', 'stored.count_selection', 'ENQUEUED', 'shop', 0, DEFAULT, 87, 87, 87, '2228', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-26 18:29:42.477217+00', '2026-12-26 18:29:42.477217+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[{"$":"dataclass","v":["django_durable:Selection",{"model":"testapp.Ledger","count":5,"using":"default","stream":"durable.selection:01a2b39d-a3cb-7853-90bf-6db356f6007b"}]}],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"min_format": 3}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('public.django_migrations_id_seq', 45, true);
SELECT pg_catalog.setval('public.durable_arrival_seq', 1, false);
SELECT pg_catalog.setval('public.durable_claim_seq', 52, true);
SELECT pg_catalog.setval('public.durable_line_seq', 87, true);
SELECT pg_catalog.setval('public.durable_message_id_seq', 4, true);
SELECT pg_catalog.setval('public.durable_rate_start_id_seq', 2, true);
SELECT pg_catalog.setval('public.durable_rate_waiter_id_seq', 2, true);
SELECT pg_catalog.setval('public.durable_undo_id_seq', 10, true);
ALTER TABLE ONLY public.django_migrations
    ADD CONSTRAINT django_migrations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_app_version
    ADD CONSTRAINT durable_app_version_pkey PRIMARY KEY (name);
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
CREATE INDEX durable_arrival ON public.durable_workflow_status USING btree (arrival) WHERE (arrival IS NOT NULL);
CREATE INDEX durable_attributes ON public.durable_workflow_status USING gin (attributes jsonb_path_ops) WHERE (NOT (attributes = '{}'::jsonb));
CREATE INDEX durable_children ON public.durable_workflow_status USING btree (parent_id) WHERE (parent_id IS NOT NULL);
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
CREATE INDEX durable_group_line ON public.durable_workflow_status USING btree (queue, group_key, rank, group_line) INCLUDE (id, partition_key, limit_key, app_version, expires_at) WHERE (group_line IS NOT NULL);
CREATE INDEX durable_in_flight ON public.durable_workflow_status USING btree (queue, claim_seq) INCLUDE (partition_key, limit_key, group_key, executor_id, status) WHERE ((claim_seq IS NOT NULL) AND (queue IS NOT NULL));
CREATE INDEX durable_lease ON public.durable_executor USING btree (lease_expires_at);
CREATE INDEX durable_limit_hold_key_807eb3a5_like ON public.durable_limit_hold USING btree (key text_pattern_ops);
CREATE INDEX durable_limit_in_flight ON public.durable_workflow_status USING btree (limit_key, claim_seq) INCLUDE (queue, status) WHERE ((claim_seq IS NOT NULL) AND (limit_key IS NOT NULL));
CREATE INDEX durable_limit_key ON public.durable_workflow_status USING btree (limit_key, created_at DESC, id DESC) WHERE (limit_key IS NOT NULL);
CREATE INDEX durable_limit_patterns ON public.durable_limit USING btree (key) WHERE pattern;
CREATE INDEX durable_line ON public.durable_workflow_status USING btree (queue, rank, line) INCLUDE (id, partition_key, limit_key, app_version, expires_at) WHERE (line IS NOT NULL);
CREATE INDEX durable_mailbox ON public.durable_message USING btree (workflow_id, topic, id);
CREATE UNIQUE INDEX durable_message_once ON public.durable_message USING btree (workflow_id, idempotency_key) WHERE (idempotency_key IS NOT NULL);
CREATE INDEX durable_newest ON public.durable_workflow_status USING btree (created_at DESC, id DESC);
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
