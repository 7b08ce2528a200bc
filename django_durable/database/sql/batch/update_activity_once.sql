-- Append an entry, with the current time, to a run's activity, unless that has an entry for the same event.
--   indexes    durable_workflow_status_pkey
--   locks      nothing new: the batch has locked the run
--   returns    nothing
WITH {{own_run}}
UPDATE durable_workflow_status AS w
SET activity = {{earlier_activity}} || (%(entry)s::jsonb || jsonb_build_object('at', clock_timestamp()))
WHERE w.id = (SELECT owned.id FROM owned)
    AND (w.activity @> jsonb_build_array(jsonb_build_object('event', %(entry)s::jsonb -> 'event'))) IS NOT TRUE
