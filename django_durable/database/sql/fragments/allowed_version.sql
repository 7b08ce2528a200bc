-- True if this worker may execute runs of the row's app version.
(%(version)s::text IS NULL OR w.app_version = %(version)s OR (w.app_version IS NULL AND %(newest)s))
