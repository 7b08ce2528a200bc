-- Make the format trigger also keep older workers from runs whose limit key is under a pattern or on hold.
-- It checks at the claim, so it covers the runs that were enqueued before the pattern was set.
CREATE OR REPLACE FUNCTION durable_check_format() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    required int := greatest((OLD.headers ->> 'min_format')::int, CASE
        WHEN OLD.limit_key IS NULL THEN 0
        WHEN {{is_on_hold OLD.limit_key}} THEN 3
        WHEN (SELECT l.pattern FROM ({{limit_of_key OLD.limit_key}}) AS l) THEN 3
        ELSE 0
    END);
    {{check_format}}
$$;
CREATE OR REPLACE TRIGGER durable_check_format BEFORE UPDATE OF claim_token ON durable_workflow_status
FOR EACH ROW WHEN (
    OLD.claim_token IS NULL AND NEW.claim_token IS NOT NULL AND (
        OLD.headers ? 'min_format'
        OR OLD.limit_key IS NOT NULL AND current_setting('durable.knows_patterns', true) IS DISTINCT FROM 'on'
    )
)
EXECUTE FUNCTION durable_check_format()
