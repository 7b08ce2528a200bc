-- Undo create_pattern_check.
CREATE OR REPLACE FUNCTION durable_check_format() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    required int := OLD.headers ->> 'min_format';
    {{check_format}}
$$;
CREATE OR REPLACE TRIGGER durable_check_format BEFORE UPDATE OF claim_token ON durable_workflow_status
FOR EACH ROW WHEN (OLD.headers ? 'min_format' AND OLD.claim_token IS NULL AND NEW.claim_token IS NOT NULL)
EXECUTE FUNCTION durable_check_format()
