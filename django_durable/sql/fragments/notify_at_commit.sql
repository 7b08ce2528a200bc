-- Notify the workers when this transaction commits, unless another open transaction has done so: their commits would
-- wait for each other. The value says whether it notifies. See database/notifications.py.
(
        SELECT CASE
            WHEN NOT %(notify)s::boolean THEN false
            WHEN NOT pg_try_advisory_xact_lock(hashtext('django_durable notifies'), 0) THEN false
            ELSE pg_notify('durable_line', '') IS NOT NULL
        END
    )
