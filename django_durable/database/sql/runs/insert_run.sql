-- Enqueue one run. An id or deduplication id that is taken adds nothing.
--   indexes    durable_workflow_status_pkey and durable_deduplication, to find conflicts
--   planner    no settings, long-lived
--   locks      the row it inserts
--   returns    the id if it was inserted, the time in microseconds, and whether the queue exists
WITH given AS (
    SELECT
        %(id)s::text AS id, %(input)s::text AS input, %(partition_key)s::text AS partition_key,
        %(limit_key)s::text AS limit_key, NULL AS schedule_name, %(headers)s::jsonb AS headers, {{shared_options}},
        coalesce(%(run_at)s::timestamptz, statement_timestamp() + %(delay)s::interval) AS due
)
{{insert_new_runs}}
{{unless_taken}}
