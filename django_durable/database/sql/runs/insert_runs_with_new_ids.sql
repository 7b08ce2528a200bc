-- Enqueue runs of one workflow in the given order.
-- The ids were just generated, so it does not search for conflicts, which would cost an index lookup for each.
--   indexes    none
--   locks      the rows it inserts
--   returns    whether the queue exists, and the time in microseconds
WITH {{given_runs}}, inserted AS (
    {{insert_new_runs}}
)
SELECT
    EXISTS (SELECT FROM durable_queue AS q WHERE q.name = %(queue)s),
    (extract(epoch FROM statement_timestamp()) * 1000000)::bigint
