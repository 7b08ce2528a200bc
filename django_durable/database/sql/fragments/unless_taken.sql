-- Ends insert_new_runs: skips ids and deduplication ids that are taken.
ON CONFLICT DO NOTHING
RETURNING
    id, (SELECT (extract(epoch FROM statement_timestamp()) * 1000000)::bigint),
    EXISTS (SELECT FROM durable_queue AS q WHERE q.name = %(queue)s)
