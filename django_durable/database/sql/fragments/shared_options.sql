-- The columns of `given` that are the same for all runs of one enqueue.
%(name)s::text AS name, %(queue)s::text AS queue, %(priority)s::int AS priority,
%(deduplication_id)s::text AS deduplication_id, %(app_version)s::text AS app_version,
%(max_attempts)s::int AS max_attempts, %(timeout)s::interval AS timeout, %(deadline)s::timestamptz AS deadline,
coalesce(%(expires_at)s::timestamptz, statement_timestamp() + %(expires_in)s::interval) AS expires_at,
%(serialization)s::text AS serialization, %(parent)s::text AS parent_id, %(parent_step)s::int AS parent_step,
%(attributes)s::jsonb AS attributes, NULL AS forked_from
