-- True if this worker may start the queued run: it has not expired, its app version matches, and the worker does
-- not skip its workflow. The name is read by a subquery so that scans stay index-only while nothing is skipped.
(w.expires_at IS NULL OR w.expires_at > statement_timestamp())
    AND (%(version)s::text IS NULL OR w.app_version = %(version)s OR (w.app_version IS NULL AND %(newest)s))
    AND (%(skipped)s::text[] IS NULL
        OR (SELECT named.name FROM durable_workflow_status AS named WHERE named.id = w.id) <> ALL(%(skipped)s::text[]))
