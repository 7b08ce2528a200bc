-- The columns to set when a run that has not started takes the arguments and options of a later call.
input = %(input)s, serialization = %(serialization)s, priority = %(priority)s, partition_key = %(partition_key)s,
    limit_key = %(limit_key)s, app_version = %(app_version)s, max_attempts = %(max_attempts)s,
    timeout = %(timeout)s::interval, deadline = %(deadline)s::timestamptz, attributes = %(attributes)s::jsonb,
    expires_at = coalesce(%(expires_at)s::timestamptz, statement_timestamp() + %(expires_in)s::interval),
    updated_at = clock_timestamp()
