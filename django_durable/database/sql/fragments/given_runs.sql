-- Turn the arrays into the rows that insert_new_runs inserts.
-- Each run may have its own keys, schedule, headers and start time; an array that ends early gives nulls.
given AS (
    SELECT
        item.id, item.input, coalesce(item.partition_key, %(partition_key)s) AS partition_key,
        coalesce(item.limit_key, %(limit_key)s) AS limit_key, item.schedule AS schedule_name, {{shared_options}},
        coalesce(%(headers)s::jsonb || item.headers::jsonb, %(headers)s::jsonb) AS headers,
        coalesce(item.starts_at, %(run_at)s::timestamptz, statement_timestamp() + %(delay)s::interval) AS due
    FROM unnest(
        %(ids)s::text[], %(inputs)s::text[], %(partition_keys)s::text[], %(limit_keys)s::text[],
        %(schedules)s::text[], %(own_headers)s::text[], %(starts)s::timestamptz[]
    ) WITH ORDINALITY AS item (id, input, partition_key, limit_key, schedule, headers, starts_at, position)
    ORDER BY item.position
)
