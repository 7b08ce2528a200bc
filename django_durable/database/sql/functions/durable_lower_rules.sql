-- Give a run the rules of an older release whose worker claims it. That worker may take the run past code that the
-- newer rules refuse, and every later replay has to get past it too. See docs/adr/0013-four-rules.md.
CREATE OR REPLACE FUNCTION durable_lower_rules() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
BEGIN
    NEW.rules := least(NEW.rules, (SELECT e.format FROM durable_executor AS e WHERE e.id = NEW.executor_id));
    RETURN NEW;
END
$$;

-- Every worker has at least format 12. A run has no rules before its first claim, which therefore calls no function.
-- The migrations first install the functions before they add the column.
DO $$
BEGIN
    IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'durable_workflow_status'::regclass AND attname = 'rules') THEN
        CREATE OR REPLACE TRIGGER durable_lower_rules BEFORE UPDATE OF claim_token ON durable_workflow_status
        FOR EACH ROW WHEN (OLD.rules > 12 AND OLD.claim_token IS NULL AND NEW.claim_token IS NOT NULL)
        EXECUTE FUNCTION durable_lower_rules();
    END IF;
END
$$;
