-- Read an event and the state of its publisher in one snapshot, so that a value set just before the end isn't missed.
--   indexes    durable_event_pkey, durable_workflow_status_pkey
--   locks      nothing
--   returns    whether the run has ended, and the event's value and serialization if it is set; nothing without the run
SELECT w.completed_at IS NOT NULL, e.value, e.serialization
FROM durable_workflow_status AS w
LEFT JOIN durable_event AS e ON e.workflow_id = w.id AND e.key = %(key)s
WHERE w.id = %(workflow)s
