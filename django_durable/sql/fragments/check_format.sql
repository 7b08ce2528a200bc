-- The rest of the function durable_check_format(), after the declaration of the format that is `required`.
retry_at timestamptz := clock_timestamp()
        + least(greatest((clock_timestamp() - OLD.created_at) / 10, interval '5 seconds'), interval '10 minutes');
BEGIN
    IF required = 0 OR EXISTS (SELECT FROM durable_executor AS e WHERE e.id = NEW.executor_id AND e.format >= required) THEN
        RETURN NEW;
    ELSIF NOT EXISTS (SELECT FROM durable_executor AS e WHERE e.id = NEW.executor_id) THEN
        -- A failover or recovery has removed the worker's row, so its format is unknown until it registers again.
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
        SET status = 'DELAYED', delay_until = retry_at, {{dequeued_columns}}, error = json_build_object(
            'type', 'django_durable.exceptions.UnknownSerialization',
            'message', 'this run requires a worker with a newer release of django_durable'
        )::text
        WHERE id = OLD.id;
    END IF;
    RETURN NULL;
END
