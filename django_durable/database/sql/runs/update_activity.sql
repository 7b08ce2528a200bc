-- Append one entry, with the current time, to the activity of each run.
--   indexes    durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE in id order
--   returns    nothing
WITH {{chosen_runs}}
UPDATE durable_workflow_status AS w
SET activity = {{earlier_activity}} || (given.entry::jsonb || jsonb_build_object('at', clock_timestamp()))
FROM chosen
JOIN unnest(%(ids)s::text[], %(entries)s::text[]) AS given (id, entry) USING (id)
WHERE w.id = ANY(ARRAY[chosen.id])
