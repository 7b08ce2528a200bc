-- Enqueue runs of one workflow in the given order, and notify the workers. An id that is taken adds nothing.
-- Each run may have its own keys, schedule, occurrence and start time; an array that ends early gives nulls.
--   rides on   durable_workflow_status_pkey and durable_deduplication, to find conflicts
--   locks      the rows it inserts; with a notice the notice queue, at commit
--   returns    the ids that were inserted, the time in microseconds, and whether the queue exists
WITH given AS (
    SELECT
        item.id, item.input, coalesce(item.partition_key, %(partition_key)s) AS partition_key,
        coalesce(item.limit_key, %(limit_key)s) AS limit_key, item.schedule,
        CASE
            WHEN item.occurrence IS NULL THEN %(headers)s::jsonb
            ELSE %(headers)s::jsonb || jsonb_build_object('occurrence', item.occurrence)
        END AS headers,
        coalesce(item.starts_at, %(run_at)s::timestamptz, statement_timestamp() + %(delay)s::interval) AS due
    FROM unnest(
        %(ids)s::text[], %(inputs)s::text[], %(partition_keys)s::text[], %(limit_keys)s::text[],
        %(schedules)s::text[], %(occurrences)s::text[], %(starts)s::timestamptz[]
    ) WITH ORDINALITY AS item (id, input, partition_key, limit_key, schedule, occurrence, starts_at, position)
    ORDER BY item.position
)
{{insert_new_runs}}
{{unless_taken}}
