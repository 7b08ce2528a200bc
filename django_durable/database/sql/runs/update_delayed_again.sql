-- Delay runs that were just requeued if their start time is still to come, or if a worker is still executing their
-- cancelled body. A run that waits for its start time gets its position in the queue then, like a new one.
--   indexes    durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    the ids
UPDATE durable_workflow_status AS w
SET status = 'DELAYED', delay_until = greatest(given.start, statement_timestamp()), {{dequeued_columns}},
    seq = CASE WHEN given.start > statement_timestamp() THEN NULL ELSE w.seq END
FROM unnest(%(ids)s::text[], %(starts)s::timestamptz[]) AS given (id, start)
WHERE w.id = ANY(ARRAY[given.id])
    AND (given.start > statement_timestamp() OR w.cancelled_claim IS NOT NULL AND w.status || '' = 'ENQUEUED')
RETURNING w.id
