-- Cancel runs. `times` has the time of the cancel that has reached each through an ancestor, or null for a new cancel.
--   indexes    durable_workflow_status_pkey
--   locks      the rows, which the transaction has already locked
--   returns    the ids of the cancelled runs
UPDATE durable_workflow_status AS w
SET {{cancelled_columns}}, {{dequeued_columns}}, cancelled_at = coalesce(given.time, statement_timestamp())
FROM unnest(%(ids)s::text[], %(times)s::timestamptz[]) AS given (id, time)
WHERE w.id = ANY(ARRAY[given.id])
RETURNING w.id
