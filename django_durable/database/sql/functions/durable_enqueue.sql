-- Enqueue a run in the caller's transaction, for a project's triggers and for programs in other languages.
CREATE OR REPLACE FUNCTION durable_enqueue(
    name text, queue text DEFAULT 'default', args json DEFAULT '[]', kwargs json DEFAULT '{}', id text DEFAULT NULL,
    priority int DEFAULT 0, delay interval DEFAULT NULL, partition_key text DEFAULT NULL, limit_key text DEFAULT NULL,
    deduplication_id text DEFAULT NULL, timeout interval DEFAULT NULL, max_attempts int DEFAULT 1,
    app_version text DEFAULT NULL, attributes jsonb DEFAULT '{}'
) RETURNS text
LANGUAGE plpgsql SET search_path FROM CURRENT SET enable_seqscan = off SET jit = off AS $$
#variable_conflict use_column
DECLARE
    new_id text := coalesce($5, gen_random_uuid()::text);
    due timestamptz;
    place bigint;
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
    -- The delay is converted to seconds, because the length of a day depends on the session's time zone.
    due := statement_timestamp() + make_interval(secs => extract(epoch FROM delay)::float8);
    place := CASE WHEN due > statement_timestamp() THEN NULL ELSE nextval('durable_line_seq') END;
    INSERT INTO durable_workflow_status (
        status, seq, line, group_line, enqueued_xid, delay_until,
        id, name, queue, priority, partition_key, limit_key, deduplication_id, app_version, max_attempts, timeout,
        input, serialization, attributes, headers, attempt, claims, awaited, created_at, updated_at
    ) VALUES (
        CASE WHEN place IS NULL THEN 'DELAYED' ELSE 'ENQUEUED' END, place, place, place,
        CASE WHEN place IS NOT NULL THEN pg_current_xact_id() END, CASE WHEN place IS NULL THEN due END,
        new_id, name, queue, priority, partition_key, limit_key, deduplication_id, app_version, max_attempts, timeout,
        '{"args": ' || args::text || ', "kwargs": ' || kwargs::text || '}', 'json', attributes, '{"from_sql": true}',
        0, 0, false, statement_timestamp(), statement_timestamp()
    )
    ON CONFLICT DO NOTHING;
    IF FOUND THEN
        PERFORM pg_notify('durable_line', CASE WHEN $7 IS NULL THEN 'ready ' || $2 ELSE 'runs and timers' END);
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
$$;
