-- Make the format trigger also keep older workers from runs whose limit key is under a pattern or on hold.
-- It checks at the claim, so it covers the runs that were enqueued before the pattern was set.
CREATE OR REPLACE FUNCTION durable_check_format() RETURNS trigger LANGUAGE plpgsql AS $$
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
CREATE OR REPLACE TRIGGER durable_check_format BEFORE UPDATE OF claim_token ON durable_workflow_status
FOR EACH ROW WHEN (
    OLD.claim_token IS NULL AND NEW.claim_token IS NOT NULL AND (
        OLD.headers ? 'min_format'
        OR OLD.limit_key IS NOT NULL AND current_setting('durable.knows_patterns', true) IS DISTINCT FROM 'on'
    )
)
EXECUTE FUNCTION durable_check_format()
