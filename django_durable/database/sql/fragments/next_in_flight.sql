-- The next `most` runs in flight of a queue, `after` a claim number. Referring to `before` makes PostgreSQL
-- evaluate that first.
SELECT w.claim_seq, w.group_key, w.partition_key, w.executor_id
FROM durable_workflow_status AS w
WHERE w.queue = %(queue)s AND w.claim_seq > %(after)s AND before.buffers IS NOT NULL
ORDER BY w.claim_seq
FETCH FIRST (%(most)s::bigint) ROWS WITH TIES
