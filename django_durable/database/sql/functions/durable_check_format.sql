-- Make a claim skip a run that requires a higher format than its worker has. See docs/adr/0010-formats.md.
--
-- The run stays where it is while a live worker could take it. Otherwise it is postponed, keeping its position, so that
-- it does not block the runs behind it.
CREATE OR REPLACE FUNCTION durable_check_format() RETURNS trigger
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
    required int := greatest((OLD.headers ->> 'min_format')::int, 13);
    retry_at timestamptz := clock_timestamp()
        + least(greatest((clock_timestamp() - OLD.created_at) / 10, interval '5 seconds'), interval '10 minutes');
BEGIN
    IF EXISTS (SELECT FROM durable_executor AS e WHERE e.id = NEW.executor_id AND e.format >= required) THEN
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
        SET status = 'DELAYED', delay_until = retry_at, line = NULL, group_line = NULL, enqueued_xid = NULL,
            updated_at = clock_timestamp(), error = json_build_object(
                'type', 'django_durable.exceptions.UnknownSerialization',
                'message', 'this run requires a worker with a newer release of django_durable'
            )::text
        WHERE id = OLD.id;
    END IF;
    RETURN NULL;
END
$$;

-- Every worker has at least format 12, so stored runs with a lower `min_format` need no check. Format 12 would fail a run
-- with a frozendict in its arguments. No header can say so, because a worker of that format may fire the run's schedule.
CREATE OR REPLACE TRIGGER durable_check_format BEFORE UPDATE OF claim_token ON durable_workflow_status
FOR EACH ROW WHEN (
    OLD.claim_token IS NULL AND NEW.claim_token IS NOT NULL
    AND (OLD.headers -> 'min_format' > '12' OR strpos(OLD.input, '"durable.frozendict"') > 0)
)
EXECUTE FUNCTION durable_check_format();
