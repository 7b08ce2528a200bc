-- True if this worker may start the queued run: it has not expired, and its app version matches.
(w.expires_at IS NULL OR w.expires_at > statement_timestamp())
    AND (%(version)s::text IS NULL OR w.app_version = %(version)s OR (w.app_version IS NULL AND %(newest)s))
