SELECT pg_catalog.set_config('search_path', '', false);
CREATE FUNCTION public.durable_check_identifier(kind text, value text) RETURNS void
    LANGUAGE plpgsql IMMUTABLE
    SET search_path TO 'public'
    AS $_$
BEGIN
    IF value IS NULL OR btrim(value) = '' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = kind || ' must not be empty';
    ELSIF value !~ ('[^[:space:][:cntrl:]\u00a0\u00ad\u034f\u0600-\u0605\u061c\u06dd\u070f\u08e2\u115f\u1160\u1680\u17b4'
        '\u17b5\u180b-\u180f\u2000-\u200f\u2028-\u202f\u205f-\u2064\u2066-\u206f\u2800\u3000\u3164\ufe00-\ufe0f\ufeff'
        '\uffa0\ufff9-\ufffb\U000e0001\U000e0020-\U000e007f\U000e0100-\U000e01ef]') THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = kind || ' must hold something visible';
    ELSIF octet_length(value) > 255 THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = kind || ' takes ' || octet_length(value) || ' bytes, and 255 is the limit';
    ELSIF value ~ '[[:cntrl:]]' OR value ~ '^\s' OR value ~ '\s$' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = kind || ' must not hold control characters, nor begin or end with white space';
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
CREATE FUNCTION public.durable_schedule_changed() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF NEW.problem = OLD.problem THEN
        NEW.problem := NULL;
        NEW.next_at := NULL;
    ELSIF (NEW.cron, NEW.interval, NEW.zone, NEW.paused_at IS NULL)
        IS DISTINCT FROM (OLD.cron, OLD.interval, OLD.zone, OLD.paused_at IS NULL) THEN
        NEW.next_at := NULL;
    END IF;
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
    is_worker boolean DEFAULT true NOT NULL
);
COMMENT ON COLUMN public.durable_executor.queues IS 'Queues it was narrowed to; empty = all';
COMMENT ON COLUMN public.durable_executor.excluded_queues IS 'Queues it leaves to other workers';
COMMENT ON COLUMN public.durable_executor.is_worker IS 'False for a process that only executes start()';
CREATE TABLE public.durable_limit (
    key text NOT NULL,
    max_running integer,
    max_starts integer,
    "window" interval,
    CONSTRAINT durable_limit_limits_something CHECK (((max_running IS NOT NULL) OR (max_starts IS NOT NULL))),
    CONSTRAINT durable_limit_max_running_counts CHECK ((max_running >= 1)),
    CONSTRAINT durable_limit_max_starts_counts CHECK ((max_starts >= 1)),
    CONSTRAINT durable_limit_whole_rate CHECK ((((max_starts IS NULL) AND ("window" IS NULL)) OR ((max_starts IS NOT NULL) AND ("window" IS NOT NULL)))),
    CONSTRAINT durable_limit_window_ends CHECK ((("window" > '00:00:00'::interval) AND ("window" <= '36525 days'::interval)))
);
CREATE SEQUENCE public.durable_line_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.durable_line_seq OWNED BY public.durable_workflow_status.seq;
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
    CONSTRAINT durable_schedule_cron_or_interval CHECK ((((cron IS NOT NULL) AND ("interval" IS NULL)) OR ((cron IS NULL) AND ("interval" IS NOT NULL)))),
    CONSTRAINT durable_schedule_next_readable CHECK (((next_at >= '0001-01-03 00:00:00+00'::timestamp with time zone) AND (next_at <= '9899-12-31 00:00:00+00'::timestamp with time zone)))
);
COMMENT ON COLUMN public.durable_schedule.workflow IS 'Registered name of the workflow function';
COMMENT ON COLUMN public.durable_schedule.last_fired_at IS 'Last occurrence with a run';
COMMENT ON COLUMN public.durable_schedule.problem IS 'Why it cannot fire';
COMMENT ON COLUMN public.durable_schedule.next_at IS 'Next occurrence; null: to be worked out by the next worker';
COMMENT ON COLUMN public.durable_schedule.options IS 'Options of each run, as using() takes them; lengths in seconds';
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
    key text
)
WITH (autovacuum_vacuum_scale_factor='0.05', autovacuum_vacuum_insert_scale_factor='0.05');
COMMENT ON COLUMN public.durable_step_output.step IS 'Number of the durable call, from 1';
COMMENT ON COLUMN public.durable_step_output.child IS 'Id of the workflow this step started or awaited';
COMMENT ON COLUMN public.durable_step_output.key IS 'Which task called, or the key given; null: the number tells';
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
INSERT INTO public.django_migrations VALUES
	(18, 'durable', '0001_initial', '2026-12-25 19:08:33.554254+00'),
	(19, 'durable', '0002_limits_that_count', '2026-12-25 19:08:33.733929+00'),
	(20, 'durable', '0003_waits_for_several', '2026-12-25 19:08:33.79144+00'),
	(21, 'durable', '0004_rare_ends', '2026-12-25 19:08:33.814755+00'),
	(22, 'durable', '0005_delays_in_seconds', '2026-12-25 19:08:33.822208+00'),
	(23, 'durable', '0006_names_that_show', '2026-12-25 19:08:33.829316+00'),
	(24, 'durable', '0007_attempts_on_record', '2026-12-25 19:08:33.872777+00'),
	(25, 'durable', '0008_workers_tell_what_they_exclude', '2026-12-25 19:08:33.903507+00'),
	(26, 'durable', '0009_find_failures_and_keys', '2026-12-25 19:08:34.097821+00'),
	(27, 'durable', '0010_schedules_that_fire', '2026-12-25 19:08:34.154736+00'),
	(28, 'durable', '0011_keys_of_calls', '2026-12-25 19:08:34.1943+00'),
	(29, 'durable', '0012_places_of_cancelled_runs', '2026-12-25 19:08:34.337248+00'),
	(30, 'durable', '0013_no_arrivals', '2026-12-25 19:08:34.409982+00'),
	(31, 'durable', '0014_rights_of_commands', '2026-12-25 19:08:34.508484+00'),
	(32, 'durable', '0015_one_insert_of_runs', '2026-12-25 19:08:34.518166+00'),
	(33, 'durable', '0016_unstarted_runs_and_workers', '2026-12-25 19:08:34.614982+00');
INSERT INTO public.durable_event VALUES
	('stage', '"begun"', 'json', '2026-12-25 19:08:39.747527+00', 'step'),
	('stage', '"begun"', 'json', '2026-12-25 19:08:40.385652+00', 'parked'),
	('stage', '"begun"', 'json', '2026-12-25 19:08:41.064437+00', 'time'),
	('stage', '"begun"', 'json', '2026-12-25 19:08:41.179974+00', 'message'),
	('stage', '"begun"', 'json', '2026-12-25 19:08:41.252042+00', 'timeout'),
	('stage', '"begun"', 'json', '2026-12-25 19:08:41.299546+00', 'children'),
	('stage', '"begun"', 'json', '2026-12-25 19:08:41.335883+00', 'event'),
	('stage', '"begun"', 'json', '2026-12-25 19:08:41.389217+00', 'retry'),
	('stage', '"ended"', 'json', '2026-12-25 19:08:41.894008+00', 'nothing'),
	('stage', '"begun"', 'json', '2026-12-25 19:08:40.913499+00', 'forked');
INSERT INTO public.durable_event_history VALUES
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:39.747842+00', 'step'),
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:40.385706+00', 'parked'),
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:40.913499+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:41.064492+00', 'time'),
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:41.180025+00', 'message'),
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:41.252094+00', 'timeout'),
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:41.299599+00', 'children'),
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:41.335937+00', 'event'),
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:41.389267+00', 'retry'),
	('stage', 10, '"ended"', 'json', '2026-12-25 19:08:41.894092+00', 'nothing'),
	('stage', 1, '"begun"', 'json', '2026-12-25 19:08:40.913499+00', 'forked');
INSERT INTO public.durable_executor VALUES
	('84e0b089-eae6-4e8c-b059-5bfccb4ae3e9', 'released', 3080, NULL, '[]', '2026-12-25 19:08:39.441513+00', '2026-12-25 19:08:39.441514+00', '2026-12-25 19:09:09.441514+00', '[]', true);
INSERT INTO public.durable_limit VALUES
	('stripe', 1, 2, '36500 days');
INSERT INTO public.durable_message VALUES
	(1, 'a', '1', 'json', NULL, '2026-12-25 19:08:42.407833+00', 3, 'branches'),
	(2, '', '"yes"', 'json', NULL, '2026-12-25 19:08:42.512227+00', 2, '01a2ae9a-fc89-7d8b-86a2-7cd78d1dcf21'),
	(3, 'other', '"unread"', 'json', 'once', '2026-12-25 19:08:42.64398+00', NULL, 'time');
INSERT INTO public.durable_queue VALUES
	('default', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, true, false, '2026-12-25 19:08:34.887082+00', '2026-12-25 19:08:34.887117+00'),
	('mail', 2, NULL, 5, '00:01:00', NULL, NULL, NULL, NULL, true, NULL, NULL, true, false, '2026-12-25 19:08:40.659072+00', '2026-12-25 19:08:40.659096+00'),
	('closed', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, '2026-12-25 19:08:40.687224+00', NULL, true, false, '2026-12-25 19:08:40.674993+00', '2026-12-25 19:08:40.675024+00');
INSERT INTO public.durable_rate_start VALUES
	(1, 'limitstripe', '2026-12-25 19:08:41.635458+00');
INSERT INTO public.durable_schedule VALUES
	('paused', 'stored.report', NULL, '30 2 * * mon', NULL, 'Asia/Tokyo', '{"args":[],"kwargs":{"value":{"$":"timedelta","v":[1,0,0]}}}', 'json', 'latest', '00:01:00', '2026-12-25 19:08:35.114767+00', NULL, NULL, false, '2026-12-25 19:08:35.095641+00', '2026-12-25 19:08:35.095671+00', NULL, '{}'),
	('yearly', 'stored.report', NULL, '0 0 1 1 *', NULL, 'UTC', '{"args":["declared"],"kwargs":{}}', 'json', 'latest', NULL, '2026-12-25 19:08:35.140305+00', NULL, NULL, true, '2026-12-25 19:08:35.128757+00', '2026-12-25 19:08:35.128787+00', NULL, '{}'),
	('often', 'stored.report', NULL, NULL, '00:00:01', 'UTC', '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', 'json', 'latest', NULL, NULL, '2026-12-25 19:08:36+00', NULL, false, '2026-12-25 19:08:35.06244+00', '2026-12-25 19:08:35.062469+00', '2026-12-25 19:08:37+00', '{"priority": 7}');
INSERT INTO public.durable_step_output VALUES
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:39.811451+00', '2026-12-25 19:08:39.811453+00', 'step', NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:39.855005+00', '2026-12-25 19:08:39.855007+00', 'step', NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-25 19:08:39.870819+00', '2026-12-25 19:08:39.870877+00', 'step', NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-25 19:08:39.877797+00', '2026-12-25 19:08:39.878024+00', 'step', NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-25 19:08:39.887411+00', '2026-12-25 19:08:39.887411+00', 'step', NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-25 19:08:39.892104+00', '2026-12-25 19:08:39.903898+00', 'step', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:39.9146+00', '2026-12-25 19:08:39.915088+00', 'step', NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-25 19:08:39.972002+00', '2026-12-25 19:08:39.972004+00', 'step', NULL),
	(8, 'durable.enqueue', '"step-8"', NULL, 'json', 'step-8', 1, '2026-12-25 19:08:39.995087+00', '2026-12-25 19:08:39.995089+00', 'step', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'step-8', 1, '2026-12-25 19:08:40.218623+00', '2026-12-25 19:08:40.218626+00', 'step', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.396532+00', '2026-12-25 19:08:40.396534+00', 'parked', NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.408377+00', '2026-12-25 19:08:40.40838+00', 'parked', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.925747+00', '2026-12-25 19:08:40.925749+00', 'nothing', NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.938795+00', '2026-12-25 19:08:40.938796+00', 'nothing', NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.946874+00', '2026-12-25 19:08:40.946931+00', 'nothing', NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.952214+00', '2026-12-25 19:08:40.952613+00', 'nothing', NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.962904+00', '2026-12-25 19:08:40.962904+00', 'nothing', NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-25 19:08:40.960011+00', '2026-12-25 19:08:40.977035+00', 'nothing', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:40.987493+00', '2026-12-25 19:08:40.98796+00', 'nothing', NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.996974+00', '2026-12-25 19:08:40.996976+00', 'nothing', NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-25 19:08:41.006906+00', '2026-12-25 19:08:41.006908+00', 'nothing', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.066496+00', '2026-12-25 19:08:41.066498+00', 'time', NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.080075+00', '2026-12-25 19:08:41.080077+00', 'time', NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.081658+00', '2026-12-25 19:08:41.08171+00', 'time', NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.086991+00', '2026-12-25 19:08:41.091219+00', 'time', NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.095284+00', '2026-12-25 19:08:41.095284+00', 'time', NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-25 19:08:41.096792+00', '2026-12-25 19:08:41.108115+00', 'time', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:41.114502+00', '2026-12-25 19:08:41.11495+00', 'time', NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.118941+00', '2026-12-25 19:08:41.118943+00', 'time', NULL),
	(8, 'durable.enqueue', '"time-8"', NULL, 'json', 'time-8', 1, '2026-12-25 19:08:41.134682+00', '2026-12-25 19:08:41.134684+00', 'time', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.184468+00', '2026-12-25 19:08:41.18447+00', 'message', NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.193056+00', '2026-12-25 19:08:41.193058+00', 'message', NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.194769+00', '2026-12-25 19:08:41.194808+00', 'message', NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.197517+00', '2026-12-25 19:08:41.197636+00', 'message', NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.201614+00', '2026-12-25 19:08:41.201614+00', 'message', NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-25 19:08:41.199216+00', '2026-12-25 19:08:41.20872+00', 'message', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:41.210775+00', '2026-12-25 19:08:41.211181+00', 'message', NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.215599+00', '2026-12-25 19:08:41.215601+00', 'message', NULL),
	(8, 'durable.enqueue', '"message-8"', NULL, 'json', 'message-8', 1, '2026-12-25 19:08:41.22553+00', '2026-12-25 19:08:41.225531+00', 'message', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.253753+00', '2026-12-25 19:08:41.253755+00', 'timeout', NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.261605+00', '2026-12-25 19:08:41.261607+00', 'timeout', NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.26366+00', '2026-12-25 19:08:41.263698+00', 'timeout', NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.267976+00', '2026-12-25 19:08:41.268129+00', 'timeout', NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.272514+00', '2026-12-25 19:08:41.272514+00', 'timeout', NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-25 19:08:41.271635+00', '2026-12-25 19:08:41.280547+00', 'timeout', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:41.282795+00', '2026-12-25 19:08:41.283163+00', 'timeout', NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.285129+00', '2026-12-25 19:08:41.285131+00', 'timeout', NULL),
	(8, 'durable.enqueue', '"timeout-8"', NULL, 'json', 'timeout-8', 1, '2026-12-25 19:08:41.289358+00', '2026-12-25 19:08:41.28936+00', 'timeout', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.301342+00', '2026-12-25 19:08:41.301344+00', 'children', NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.305027+00', '2026-12-25 19:08:41.305029+00', 'children', NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.306375+00', '2026-12-25 19:08:41.306411+00', 'children', NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.307474+00', '2026-12-25 19:08:41.307617+00', 'children', NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.310067+00', '2026-12-25 19:08:41.310067+00', 'children', NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-25 19:08:41.309239+00', '2026-12-25 19:08:41.312248+00', 'children', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:41.31431+00', '2026-12-25 19:08:41.314663+00', 'children', NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.316164+00', '2026-12-25 19:08:41.316166+00', 'children', NULL),
	(8, 'durable.enqueue', '"children-8"', NULL, 'json', 'children-8', 1, '2026-12-25 19:08:41.320039+00', '2026-12-25 19:08:41.32004+00', 'children', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.337597+00', '2026-12-25 19:08:41.337599+00', 'event', NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.344123+00', '2026-12-25 19:08:41.344124+00', 'event', NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.345681+00', '2026-12-25 19:08:41.345722+00', 'event', NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.349036+00', '2026-12-25 19:08:41.349161+00', 'event', NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.354747+00', '2026-12-25 19:08:41.354747+00', 'event', NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-25 19:08:41.350756+00', '2026-12-25 19:08:41.357065+00', 'event', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:41.358909+00', '2026-12-25 19:08:41.359218+00', 'event', NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.364107+00', '2026-12-25 19:08:41.364109+00', 'event', NULL),
	(8, 'durable.enqueue', '"event-8"', NULL, 'json', 'event-8', 1, '2026-12-25 19:08:41.370029+00', '2026-12-25 19:08:41.370031+00', 'event', NULL),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.394669+00', '2026-12-25 19:08:41.39467+00', 'retry', NULL),
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.398923+00', '2026-12-25 19:08:41.398924+00', 'retry', NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.403394+00', '2026-12-25 19:08:41.403434+00', 'retry', NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.406926+00', '2026-12-25 19:08:41.407075+00', 'retry', NULL),
	(-5, 'durable.retries', '{"until": 0.0, "failures": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"retried\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"retried\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 65, in shaky\\n    raise ConnectionError(name)\\nConnectionError: retried\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.410874+00', '2026-12-25 19:08:41.410874+00', 'retry', NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-25 19:08:41.408768+00', '2026-12-25 19:08:41.416062+00', 'retry', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:41.418079+00', '2026-12-25 19:08:41.418433+00', 'retry', NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.424209+00', '2026-12-25 19:08:41.424211+00', 'retry', NULL),
	(8, 'durable.enqueue', '"retry-8"', NULL, 'json', 'retry-8', 1, '2026-12-25 19:08:41.433018+00', '2026-12-25 19:08:41.433019+00', 'retry', NULL),
	(1, 'fetch', '"a 1"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.461442+00', '2026-12-25 19:08:41.465662+00', 'branches', '/branch.1:1'),
	(2, 'fetch', '"b 1"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.462282+00', '2026-12-25 19:08:41.468169+00', 'branches', '/branch.2:1'),
	(1, 'work', '"before"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.509228+00', '2026-12-25 19:08:41.509264+00', 'fails', NULL),
	(2, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:41.511589+00', '2026-12-25 19:08:41.511991+00', 'fails', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'nothing-8', 1, '2026-12-25 19:08:41.885686+00', '2026-12-25 19:08:41.885689+00', 'nothing', NULL),
	(10, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.903148+00', '2026-12-25 19:08:41.903151+00', 'nothing', NULL),
	(11, 'durable.close_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.913444+00', '2026-12-25 19:08:41.913447+00', 'nothing', NULL),
	(12, 'work', '"last"', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.920587+00', '2026-12-25 19:08:41.920637+00', 'nothing', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'time-8', 1, '2026-12-25 19:08:41.936302+00', '2026-12-25 19:08:41.936305+00', 'time', NULL),
	(10, 'durable.sleep', '1798229321.939623', NULL, 'json', NULL, 1, '2026-12-25 19:08:41.941279+00', '2026-12-25 19:08:41.941282+00', 'time', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'message-8', 1, '2026-12-25 19:08:41.967051+00', '2026-12-25 19:08:41.967054+00', 'message', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'timeout-8', 1, '2026-12-25 19:08:42.002222+00', '2026-12-25 19:08:42.002224+00', 'timeout', NULL),
	(11, 'durable.recv.timer', '1798229322.010948', NULL, 'json', NULL, 1, '2026-12-25 19:08:42.012478+00', '2026-12-25 19:08:42.012481+00', 'timeout', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'children-8', 1, '2026-12-25 19:08:42.042687+00', '2026-12-25 19:08:42.042689+00', 'children', NULL),
	(10, 'durable.enqueue', '"child"', NULL, 'json', 'child', 1, '2026-12-25 19:08:42.05758+00', '2026-12-25 19:08:42.057583+00', 'children', NULL),
	(11, 'durable.enqueue', '"children-11"', NULL, 'json', 'children-11', 1, '2026-12-25 19:08:42.075209+00', '2026-12-25 19:08:42.075211+00', 'children', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'event-8', 1, '2026-12-25 19:08:42.112333+00', '2026-12-25 19:08:42.112335+00', 'event', NULL),
	(9, 'durable.result', '"child"', NULL, 'json', 'retry-8', 1, '2026-12-25 19:08:42.193609+00', '2026-12-25 19:08:42.193611+00', 'retry', NULL),
	(-10, 'durable.retries', '{"until": 1798228984.7898285, "failures": 1, "errors": ["{\"type\":\"builtins:ConnectionError\",\"bases\":[\"builtins:OSError\"],\"whole\":{\"class\":\"builtins:ConnectionError\",\"args\":[{\"value\":\"\\\"later\\\"\"}],\"state\":{}},\"lost\":[],\"message\":\"later\",\"notes\":[],\"suppress\":false,\"cause\":null,\"context\":null,\"traceback\":\"Traceback (most recent call last):\\n  File \\\"tests/releases/stored_workflows.py\\\", line 73, in later\\n    raise ConnectionError(name)\\nConnectionError: later\\n\",\"beside\":{}}"]}', NULL, 'json', NULL, 1, '2026-12-25 19:08:42.202088+00', '2026-12-25 19:08:42.202089+00', 'retry', NULL),
	(3, 'durable.recv', '1', NULL, 'json', NULL, 1, '2026-12-25 19:08:42.456249+00', '2026-12-25 19:08:42.456249+00', 'branches', '/branch.1:2'),
	(7, 'fetch', '"a 2"', NULL, 'json', NULL, 1, '2026-12-25 19:08:42.458668+00', '2026-12-25 19:08:42.459485+00', 'branches', '/branch.1:4'),
	(1, 'ask', '"ended"', NULL, 'json', NULL, 1, '2026-12-25 19:08:42.556095+00', '2026-12-25 19:08:42.556133+00', '01a2ae9a-fc89-7d8b-86a2-7cd78d1dcf21', '=ended:1'),
	(2, 'durable.recv', '"yes"', NULL, 'json', NULL, 1, '2026-12-25 19:08:42.557521+00', '2026-12-25 19:08:42.557521+00', '01a2ae9a-fc89-7d8b-86a2-7cd78d1dcf21', '=ended:2'),
	(1, 'ask', '"waiting"', NULL, 'json', NULL, 1, '2026-12-25 19:08:42.56222+00', '2026-12-25 19:08:42.562264+00', '01a2ae9a-fc95-79a7-8ea7-a1da0d2ed915', '=waiting:1'),
	(1, 'durable.set_event', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.925747+00', '2026-12-25 19:08:40.925749+00', 'forked', NULL);
INSERT INTO public.durable_step_output VALUES
	(2, 'durable.write_stream', 'null', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.938795+00', '2026-12-25 19:08:40.938796+00', 'forked', NULL),
	(3, 'work', '"plain"', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.946874+00', '2026-12-25 19:08:40.946931+00', 'forked', NULL),
	(4, 'book', '"atomic"', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.952214+00', '2026-12-25 19:08:40.952613+00', 'forked', NULL),
	(5, 'shaky', '"retried"', NULL, 'json', NULL, 2, '2026-12-25 19:08:40.960011+00', '2026-12-25 19:08:40.977035+00', 'forked', NULL),
	(6, 'declines', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"declined\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''declined'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''declined'', 404)\n","beside":{}}', 'json', NULL, 1, '2026-12-25 19:08:40.987493+00', '2026-12-25 19:08:40.98796+00', 'forked', NULL),
	(7, 'durable.patch:marked', 'true', NULL, 'json', NULL, 1, '2026-12-25 19:08:40.996974+00', '2026-12-25 19:08:40.996976+00', 'forked', NULL),
	(8, 'durable.enqueue', '"nothing-8"', NULL, 'json', 'nothing-8', 1, '2026-12-25 19:08:41.006906+00', '2026-12-25 19:08:41.006908+00', 'forked', NULL);
INSERT INTO public.durable_stream_entry VALUES
	('log', 0, 2, '"step"', 'json', false, '2026-12-25 19:08:39.839973+00', 'step'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-25 19:08:40.404984+00', 'parked'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-25 19:08:40.937128+00', 'nothing'),
	('log', 0, 2, '"time"', 'json', false, '2026-12-25 19:08:41.078689+00', 'time'),
	('log', 0, 2, '"message"', 'json', false, '2026-12-25 19:08:41.19211+00', 'message'),
	('log', 0, 2, '"timeout"', 'json', false, '2026-12-25 19:08:41.260634+00', 'timeout'),
	('log', 0, 2, '"children"', 'json', false, '2026-12-25 19:08:41.303733+00', 'children'),
	('log', 0, 2, '"event"', 'json', false, '2026-12-25 19:08:41.34268+00', 'event'),
	('log', 0, 2, '"retry"', 'json', false, '2026-12-25 19:08:41.397416+00', 'retry'),
	('log', 1, 11, NULL, 'json', true, '2026-12-25 19:08:41.911638+00', 'nothing'),
	('log', 0, 2, '"nothing"', 'json', false, '2026-12-25 19:08:40.937128+00', 'forked');
INSERT INTO public.durable_workflow_status VALUES
	('sched-often-2026-12-25T19:08:36Z', 'stored.report', 'SUCCESS', 'default', 7, DEFAULT, 1, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:36.044461+00', '2026-12-25 19:08:36.099187+00', NULL, NULL, '2026-12-25 19:08:36.088883+00', '2026-12-25 19:08:36.099187+00', NULL, NULL, NULL, NULL, '{"args":[{"$":"decimal","v":"1.10"}],"kwargs":{}}', '{"$":"tuple","v":[{"$":"decimal","v":"1.10"},{"$":"datetime","v":"2026-12-25T19:08:36+00:00"}]}', NULL, 'json', NULL, NULL, 'often', '{}', '{"occurrence": "2026-12-25T19:08:36Z"}', false, NULL, NULL, NULL, NULL, '88aa0489-4747-4ed5-a7af-31f8dda53de6', NULL, NULL, NULL),
	('step-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 3, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:39.982484+00', '2026-12-25 19:08:40.082178+00', NULL, NULL, '2026-12-25 19:08:40.009265+00', '2026-12-25 19:08:40.082178+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'step', NULL, NULL, '84e0b089-eae6-4e8c-b059-5bfccb4ae3e9', NULL, NULL, NULL),
	('step', 'stored.everything', 'PENDING', 'default', 0, DEFAULT, 2, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, 'e557a56f-6296-2c73-24dc-4eb311d2758a', 2, '2026-12-25 19:08:36.238238+00', '2026-12-25 19:08:40.147783+00', NULL, NULL, '2026-12-25 19:08:40.147783+00', NULL, NULL, NULL, NULL, NULL, '{"args":["step"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, '84e0b089-eae6-4e8c-b059-5bfccb4ae3e9', NULL, NULL, NULL, '84e0b089-eae6-4e8c-b059-5bfccb4ae3e9', NULL, NULL, NULL),
	('parked', 'stored.everything', 'MAX_RECOVERY_ATTEMPTS_EXCEEDED', 'default', 0, DEFAULT, 4, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 3, NULL, NULL, '2026-12-25 19:08:40.288722+00', '2026-12-25 19:08:40.585839+00', NULL, NULL, '2026-12-25 19:08:40.580389+00', '2026-12-25 19:08:40.585839+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowParked","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowParked","args":[{"value":"\"workflow ''parked'' was parked after too many claims that never ended; look at what kills its worker, then resume it\""}],"state":{"workflow_id":{"value":"\"parked\""}}},"lost":[],"message":"workflow ''parked'' was parked after too many claims that never ended; look at what kills its worker, then resume it","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowParked: workflow ''parked'' was parked after too many claims that never ended; look at what kills its worker, then resume it\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, 'c08ada32-875a-4b06-8d5a-7365f8ab6429', NULL, NULL, NULL),
	('values', 'stored.keeps', 'SUCCESS', 'default', 5, DEFAULT, 14, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:40.770394+00', '2026-12-25 19:08:40.896218+00', NULL, NULL, '2026-12-25 19:08:40.84267+00', '2026-12-25 19:08:40.896218+00', NULL, NULL, NULL, NULL, '{"args":[{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model","v":["durable.Queue","default","default"]}}],"kwargs":{}}', '{"none":null,"int":1180591620717411303424,"float":1.5,"text":"é\n","list":[1,{"$":"dict","v":[["$",2]]}],"keys":{"$":"dict","v":[[1,"x"]]},"tuple":{"$":"tuple","v":[1,{"$":"tuple","v":[2]}]},"set":{"$":"set","v":[1,"a"]},"frozenset":{"$":"frozenset","v":[3]},"bytes":{"$":"bytes","v":"AA=="},"datetime":{"$":"datetime","v":"2026-01-02T03:04:05.000006+00:00"},"date":{"$":"date","v":"2026-01-02"},"length":{"$":"timedelta","v":[1,0,0]},"decimal":{"$":"decimal","v":"1.10"},"uuid":{"$":"uuid","v":"00000000-0000-0000-0000-000000000007"},"enum":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]},"dataclass":{"$":"dataclass","v":["tests.releases.stored_workflows:Parcel",{"weight":{"$":"decimal","v":"2"},"colour":{"$":"enum","v":["tests.releases.stored_workflows:Colour","RED"]}}]},"row":{"$":"model.lazy","v":["durable.Queue","default","default"]}}', NULL, 'json', NULL, NULL, NULL, '{"tenant": "blue"}', '{}', false, NULL, NULL, NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('fails', 'stored.fails', 'ERROR', 'default', 0, DEFAULT, 13, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 1, 1, 1, NULL, NULL, '2026-12-25 19:08:40.7547+00', '2026-12-25 19:08:41.522024+00', NULL, NULL, '2026-12-25 19:08:40.842626+00', '2026-12-25 19:08:41.522024+00', NULL, NULL, NULL, NULL, '{"args":[],"kwargs":{}}', NULL, '{"type":"tests.releases.stored_workflows:Declined","bases":["builtins:Exception"],"whole":{"class":"tests.releases.stored_workflows:Declined","args":[{"value":"\"final\""},{"value":"404"}],"state":{"code":{"value":"404"}}},"lost":[],"message":"(''final'', 404)","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"Traceback (most recent call last):\n  File \"tests/releases/stored_workflows.py\", line 149, in fails\n    declines(\"final\")\n  File \"tests/releases/stored_workflows.py\", line 80, in declines\n    raise Declined(name, code=404)\ntests.releases.stored_workflows.Declined: (''final'', 404)\n","beside":{"origin":{"steps":[2],"then":2}}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('nothing', 'stored.everything', 'SUCCESS', 'default', 0, DEFAULT, 5, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:40.704193+00', '2026-12-25 19:08:41.922744+00', NULL, NULL, '2026-12-25 19:08:41.844921+00', '2026-12-25 19:08:41.922744+00', NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', '["plain","atomic","retried",404,true,"child",null,"last"]', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('time', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 6, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 8, '2026-12-25 19:08:40.714382+00', '2026-12-25 19:08:41.947408+00', NULL, NULL, '2026-12-25 19:08:41.8455+00', NULL, NULL, NULL, '2026-12-25 20:08:41.939623+00', NULL, '{"args":["time"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('message', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 7, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 9, '2026-12-25 19:08:40.719184+00', '2026-12-25 19:08:41.98459+00', NULL, NULL, '2026-12-25 19:08:41.845575+00', NULL, NULL, NULL, NULL, 'message go', '{"args":["message"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('branches', 'stored.branches', 'WAITING', 'default', 0, DEFAULT, 12, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 14, '2026-12-25 19:08:40.752142+00', '2026-12-25 19:08:42.465399+00', NULL, NULL, '2026-12-25 19:08:42.435245+00', NULL, NULL, NULL, NULL, 'message b', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '45a14ce2-020f-4d76-b19a-8d8863183a62', NULL, NULL, NULL),
	('timeout', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 8, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 10, '2026-12-25 19:08:40.723777+00', '2026-12-25 19:08:42.024066+00', NULL, NULL, '2026-12-25 19:08:41.845637+00', NULL, NULL, NULL, '2026-12-25 20:08:42.010948+00', 'message never', '{"args":["timeout"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('01a2ae9a-fc89-7d8b-86a2-7cd78d1dcf21', 'tests.releases.stored_schedules.confirm', 'SUCCESS', 'default', 0, DEFAULT, 25, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 2, 1, NULL, NULL, '2026-12-25 19:08:42.506491+00', '2026-12-25 19:08:42.559385+00', NULL, NULL, '2026-12-25 19:08:42.54723+00', '2026-12-25 19:08:42.559386+00', NULL, NULL, NULL, NULL, '{"args":["ended"],"kwargs":{}}', '["ended","yes"]', NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}}', false, NULL, NULL, NULL, NULL, 'be0e41a8-a559-48d3-bd5f-0aa3c113f7e6', NULL, NULL, NULL),
	('01a2ae9a-fc95-79a7-8ea7-a1da0d2ed915', 'tests.releases.stored_schedules.confirm', 'WAITING', 'default', 0, DEFAULT, 26, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["waiting"], {}]', NULL, 0, 2, 0, NULL, 28, '2026-12-25 19:08:42.518114+00', '2026-12-25 19:08:42.568345+00', NULL, NULL, '2026-12-25 19:08:42.547723+00', NULL, NULL, NULL, NULL, 'message ', '{"args":["waiting"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}}', false, NULL, NULL, NULL, NULL, 'be0e41a8-a559-48d3-bd5f-0aa3c113f7e6', NULL, NULL, NULL),
	('event', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 10, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 12, '2026-12-25 19:08:40.739561+00', '2026-12-25 19:08:42.175065+00', NULL, NULL, '2026-12-25 19:08:41.845751+00', NULL, NULL, NULL, NULL, 'any', '{"args":["event"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, '{"event child word","run child"}', NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('limited 1', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 15, NULL, NULL, NULL, NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:40.775701+00', '2026-12-25 19:08:41.660815+00', NULL, NULL, '2026-12-25 19:08:41.628098+00', '2026-12-25 19:08:41.660815+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('nothing-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 16, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:40.999562+00', '2026-12-25 19:08:41.669372+00', NULL, NULL, '2026-12-25 19:08:41.629021+00', '2026-12-25 19:08:41.669372+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'nothing', NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('time-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 17, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:41.123967+00', '2026-12-25 19:08:41.699914+00', NULL, NULL, '2026-12-25 19:08:41.629117+00', '2026-12-25 19:08:41.699914+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'time', NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('message-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 18, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:41.223506+00', '2026-12-25 19:08:41.724071+00', NULL, NULL, '2026-12-25 19:08:41.62918+00', '2026-12-25 19:08:41.724071+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'message', NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('timeout-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 19, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:41.287276+00', '2026-12-25 19:08:41.73959+00', NULL, NULL, '2026-12-25 19:08:41.629237+00', '2026-12-25 19:08:41.73959+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'timeout', NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('children-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 20, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:41.318202+00', '2026-12-25 19:08:41.762427+00', NULL, NULL, '2026-12-25 19:08:41.62929+00', '2026-12-25 19:08:41.762427+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('event-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 21, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:41.368151+00', '2026-12-25 19:08:41.77631+00', NULL, NULL, '2026-12-25 19:08:41.629357+00', '2026-12-25 19:08:41.776311+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'event', NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('retry-8', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 22, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:41.430745+00', '2026-12-25 19:08:41.79139+00', NULL, NULL, '2026-12-25 19:08:41.629412+00', '2026-12-25 19:08:41.79139+00', NULL, NULL, NULL, NULL, '{"args":["child"],"kwargs":{}}', '"child"', NULL, 'json', 8, NULL, NULL, '{}', '{}', true, NULL, 'retry', NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('retry', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 11, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 13, '2026-12-25 19:08:40.741996+00', '2026-12-25 19:08:42.205662+00', NULL, NULL, '2026-12-25 19:08:41.845801+00', NULL, NULL, NULL, '2026-12-25 20:03:04.789829+00', NULL, '{"args":["retry"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('child', 'stored.hears', 'WAITING', 'default', 0, DEFAULT, 23, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 26, '2026-12-25 19:08:42.05161+00', '2026-12-25 19:08:42.318765+00', NULL, NULL, '2026-12-25 19:08:42.283878+00', NULL, NULL, NULL, NULL, 'message go', '{"args":[],"kwargs":{}}', NULL, NULL, 'json', 10, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('children-11', 'stored.keeps', 'SUCCESS', 'default', 0, DEFAULT, 24, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 1, NULL, NULL, '2026-12-25 19:08:42.064237+00', '2026-12-25 19:08:42.325955+00', NULL, NULL, '2026-12-25 19:08:42.283269+00', '2026-12-25 19:08:42.325955+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', '1', NULL, 'json', 11, NULL, NULL, '{}', '{}', true, NULL, 'children', NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('children', 'stored.everything', 'WAITING', 'default', 0, DEFAULT, 9, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, 11, '2026-12-25 19:08:40.734385+00', '2026-12-25 19:08:42.37067+00', NULL, NULL, '2026-12-25 19:08:42.349859+00', NULL, NULL, NULL, NULL, 'run child', '{"args":["children"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, '2d5c7b6e-3983-4e5f-9285-a3ffab111eae', NULL, NULL, NULL),
	('01a2ae9a-fce9-7d45-a0db-9af09d8ae740', 'tests.releases.stored_schedules.confirm', 'ENQUEUED', 'default', 3, DEFAULT, 27, 27, 27, '1021', NULL, NULL, NULL, DEFAULT, '["tests.releases.stored_schedules.confirm", ["ready"], {}]', NULL, 0, 2, 0, NULL, NULL, '2026-12-25 19:08:42.602291+00', '2026-12-25 19:08:42.602291+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["ready"],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"task": {"backend": "default", "run_after": null}}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('forked', 'stored.everything', 'ENQUEUED', 'default', 0, DEFAULT, 28, 28, 28, '1022', NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-25 19:08:42.605694+00', '2026-12-25 19:08:42.605694+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":["nothing"],"kwargs":{}}', NULL, NULL, 'json', NULL, 'nothing', NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('cancelled', 'stored.keeps', 'CANCELLED', 'default', 0, DEFAULT, 29, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-25 19:08:42.616214+00', '2026-12-25 19:08:42.621774+00', NULL, NULL, NULL, '2026-12-25 19:08:42.621774+00', NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, '{"type":"django_durable.exceptions:WorkflowCancelled","bases":["django_durable.exceptions:DurableError","builtins:Exception"],"whole":{"class":"django_durable.exceptions:WorkflowCancelled","args":[{"value":"\"workflow ''cancelled'' was cancelled: not needed\""}],"state":{"workflow_id":{"value":"\"cancelled\""},"reason":{"value":"\"not needed\""}}},"lost":[],"message":"workflow ''cancelled'' was cancelled: not needed","notes":[],"suppress":false,"cause":null,"context":null,"traceback":"django_durable.exceptions.WorkflowCancelled: workflow ''cancelled'' was cancelled: not needed\n","beside":{}}', 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2ae9a-fd05-75fe-9d64-f29aa51f3e3f', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, '["stored.keeps", "key"]', NULL, 0, 1, 0, NULL, NULL, '2026-12-25 19:08:42.630086+00', '2026-12-25 19:08:42.630086+00', '2126-12-01 19:08:42.630086+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{"bounces": true}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('delayed', 'stored.keeps', 'DELAYED', 'default', 0, DEFAULT, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT, 'held', NULL, 0, 1, 0, NULL, NULL, '2026-12-25 19:08:42.634745+00', '2026-12-25 19:08:42.634745+00', '2126-12-01 19:08:42.634745+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('closed', 'stored.keeps', 'ENQUEUED', 'closed', 0, DEFAULT, 30, 30, 30, '1028', NULL, 'p', NULL, DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-25 19:08:42.636311+00', '2026-12-25 19:08:42.636311+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[1],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 2', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 31, 31, 31, '1029', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-25 19:08:42.638582+00', '2026-12-25 19:08:42.638582+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[2],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('limited 3', 'stored.keeps', 'ENQUEUED', 'default', 0, DEFAULT, 32, 32, 32, '1030', NULL, NULL, 'stripe', DEFAULT, NULL, NULL, 0, 1, 0, NULL, NULL, '2026-12-25 19:08:42.640818+00', '2026-12-25 19:08:42.640818+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '{"args":[3],"kwargs":{}}', NULL, NULL, 'json', NULL, NULL, NULL, '{}', '{}', false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('public.django_migrations_id_seq', 35, true);
SELECT pg_catalog.setval('public.durable_arrival_seq', 1, false);
SELECT pg_catalog.setval('public.durable_claim_seq', 28, true);
SELECT pg_catalog.setval('public.durable_line_seq', 32, true);
SELECT pg_catalog.setval('public.durable_message_id_seq', 3, true);
SELECT pg_catalog.setval('public.durable_rate_start_id_seq', 1, true);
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
ALTER TABLE ONLY public.durable_limit
    ADD CONSTRAINT durable_limit_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.durable_message
    ADD CONSTRAINT durable_message_pkey PRIMARY KEY (id);
ALTER TABLE public.durable_workflow_status
    ADD CONSTRAINT durable_owned_while_running CHECK ((((claim_token IS NOT NULL) AND (executor_id IS NOT NULL) AND (status = 'PENDING'::text)) OR ((NOT (status = 'PENDING'::text)) AND (claim_token IS NULL)))) NOT VALID;
ALTER TABLE ONLY public.durable_queue
    ADD CONSTRAINT durable_queue_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.durable_rate_start
    ADD CONSTRAINT durable_rate_start_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.durable_schedule
    ADD CONSTRAINT durable_schedule_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.durable_step_output
    ADD CONSTRAINT durable_step_output_pkey PRIMARY KEY (workflow_id, step);
ALTER TABLE ONLY public.durable_stream_entry
    ADD CONSTRAINT durable_stream_entry_pkey PRIMARY KEY (workflow_id, key, "position");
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
CREATE INDEX durable_failed_alike ON public.durable_workflow_status USING btree (name, "substring"(error, '"type": ?"([^"]*)"'::text), completed_at DESC, id DESC) WHERE (status = 'ERROR'::text);
CREATE INDEX durable_group_line ON public.durable_workflow_status USING btree (queue, group_key, rank, group_line) INCLUDE (id, partition_key, limit_key, app_version, expires_at) WHERE (group_line IS NOT NULL);
CREATE INDEX durable_in_flight ON public.durable_workflow_status USING btree (queue, claim_seq) INCLUDE (partition_key, limit_key, group_key, executor_id, status) WHERE ((claim_seq IS NOT NULL) AND (queue IS NOT NULL));
CREATE INDEX durable_lease ON public.durable_executor USING btree (lease_expires_at);
CREATE INDEX durable_limit_in_flight ON public.durable_workflow_status USING btree (limit_key, claim_seq) INCLUDE (queue, status) WHERE ((claim_seq IS NOT NULL) AND (limit_key IS NOT NULL));
CREATE INDEX durable_limit_key ON public.durable_workflow_status USING btree (limit_key, created_at DESC, id DESC) WHERE (limit_key IS NOT NULL);
CREATE INDEX durable_line ON public.durable_workflow_status USING btree (queue, rank, line) INCLUDE (id, partition_key, limit_key, app_version, expires_at) WHERE (line IS NOT NULL);
CREATE INDEX durable_mailbox ON public.durable_message USING btree (workflow_id, topic, id);
CREATE UNIQUE INDEX durable_message_once ON public.durable_message USING btree (workflow_id, idempotency_key) WHERE (idempotency_key IS NOT NULL);
CREATE INDEX durable_newest ON public.durable_workflow_status USING btree (created_at DESC, id DESC);
CREATE INDEX durable_of_schedule ON public.durable_workflow_status USING btree (schedule_name, created_at DESC, id DESC) WHERE (schedule_name IS NOT NULL);
CREATE INDEX durable_owned ON public.durable_workflow_status USING btree (executor_id) WHERE (executor_id IS NOT NULL);
CREATE INDEX durable_partition ON public.durable_workflow_status USING btree (partition_key, created_at DESC, id DESC) WHERE (partition_key IS NOT NULL);
CREATE INDEX durable_rate_window ON public.durable_rate_start USING btree (bucket, started_at);
CREATE INDEX durable_schedule_due ON public.durable_schedule USING btree (next_at NULLS FIRST) WHERE ((paused_at IS NULL) AND (problem IS NULL));
CREATE INDEX durable_settled ON public.durable_workflow_status USING btree (completed_at) WHERE (completed_at IS NOT NULL);
CREATE INDEX durable_tail ON public.durable_workflow_status USING btree (enqueued_xid) WHERE (enqueued_xid IS NOT NULL);
CREATE INDEX durable_unsuccessful ON public.durable_workflow_status USING btree (status, created_at DESC, id DESC) WHERE (status = ANY (ARRAY['CANCELLED'::text, 'ERROR'::text, 'MAX_RECOVERY_ATTEMPTS_EXCEEDED'::text]));
CREATE INDEX durable_waiters ON public.durable_workflow_status USING btree (wait_topic) WHERE ((status = 'WAITING'::text) AND (wait_topic IS NOT NULL));
CREATE INDEX durable_waiters_for_several ON public.durable_workflow_status USING gin (wait_topics) WITH (fastupdate=off) WHERE ((status = 'WAITING'::text) AND (wait_topic = 'any'::text));
CREATE INDEX durable_wake ON public.durable_workflow_status USING btree (queue, wake_at) WHERE ((claim_seq IS NOT NULL) AND (status = 'WAITING'::text));
CREATE INDEX durable_wake_into_line ON public.durable_workflow_status USING btree (queue, wake_at) WHERE ((claim_seq IS NULL) AND (status = 'WAITING'::text));
CREATE TRIGGER durable_schedule_changed BEFORE UPDATE ON public.durable_schedule FOR EACH ROW EXECUTE FUNCTION public.durable_schedule_changed();
