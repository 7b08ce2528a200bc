-- Enqueue runs of one workflow in the given order, and notify the workers. An array that ends early gives nulls.
-- The ids were just generated, so it does not search for conflicts, which would cost an index lookup for each.
--   rides on   nothing
--   locks      the rows it inserts; with a notice the notice queue, at commit
--   returns    whether the queue exists
WITH given AS (
    SELECT
        item.id, item.input, coalesce(item.partition_key, %(partition_key)s) AS partition_key,
        coalesce(item.limit_key, %(limit_key)s) AS limit_key, NULL AS schedule, %(headers)s::jsonb AS headers,
        coalesce(%(run_at)s::timestamptz, statement_timestamp() + %(delay)s::interval) AS due
    FROM unnest(%(ids)s::text[], %(inputs)s::text[], %(partition_keys)s::text[], %(limit_keys)s::text[])
        WITH ORDINALITY AS item (id, input, partition_key, limit_key, position)
    ORDER BY item.position
), inserted AS (
    {{insert_new_runs}}
)
SELECT
    EXISTS (SELECT FROM durable_queue AS q WHERE q.name = %(queue)s),
    (SELECT pg_notify('durable_line', '') WHERE %(notify)s::boolean)
