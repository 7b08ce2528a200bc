-- Enqueue the children of a batch in the given order, unless an earlier attempt has recorded their calls.
--   indexes    durable_step_output_pkey, durable_queue_pkey
--   planner    ignores sorts, long-lived
--   locks      the rows it inserts
--   returns    for each new run its queue, whether it is ready to start, and whether the queue exists
WITH given AS (
    SELECT
        item.id, item.name, item.queue, item.priority, item.partition_key, item.limit_key, item.app_version,
        item.max_attempts, item.timeout, item.deadline, item.input, item.serialization, item.parent AS parent_id,
        item.parent_step, item.attributes::jsonb AS attributes, item.headers::jsonb AS headers,
        NULL AS deduplication_id, NULL AS forked_from, NULL AS schedule_name,
        coalesce(item.expires_at, statement_timestamp() + item.expires_in) AS expires_at,
        coalesce(item.run_at, statement_timestamp() + item.delay) AS due
    FROM json_to_recordset(%(runs)s::json) AS item (
        id text, name text, queue text, priority int, partition_key text, limit_key text, app_version text,
        max_attempts int, run_at timestamptz, delay interval, expires_at timestamptz, expires_in interval,
        timeout interval, deadline timestamptz, input text, serialization text, parent text, parent_step int,
        attributes text, headers text
    )
    WHERE item.parent <> ALL({{skipped}})
        AND (
            SELECT true FROM durable_step_output AS s WHERE s.workflow_id = item.parent AND s.step = item.parent_step
        ) IS NULL
)
{{insert_new_runs}}
RETURNING
    queue, line IS NOT NULL, (SELECT true FROM durable_queue AS q WHERE q.name = durable_workflow_status.queue) IS NOT NULL
