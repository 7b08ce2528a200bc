-- Notify the workers when this transaction commits, unless another open transaction has done so: their commits would
-- wait for each other. The value says whether it notifies. See database/notifications.py.
(
        SELECT CASE
            WHEN %(notify)s::text IS NULL THEN false
            WHEN NOT pg_try_advisory_xact_lock(hashtext('django_durable notifies'), 0) THEN false
            ELSE {{send_notification}}
        END
    )
