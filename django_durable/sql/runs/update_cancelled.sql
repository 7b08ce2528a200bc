-- Cancel runs whose status allows it.
--   rides on   durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE in id order
--   returns    the ids of the cancelled runs
WITH {{chosen_runs}}
UPDATE durable_workflow_status AS w
SET {{cancelled_columns}}, {{dequeued_columns}}
FROM chosen
WHERE w.id = chosen.id AND w.status = ANY(%(sources)s::text[])
RETURNING w.id
