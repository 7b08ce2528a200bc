-- Find out when waits ended. Each is for a `message` of the topic `key`, the `event` `key`, or the `result` of the run `id`.
--   indexes    durable_message_unread, durable_event_pkey, durable_workflow_status_pkey
--   planner    no sorts
--   locks      nothing
--   returns    a Unix time for each wait, in the given order; null if it isn't over
SELECT extract(epoch FROM CASE c.kind
    WHEN 'message' THEN (SELECT m.sent_at {{awaited_message}})
    WHEN 'event' THEN (SELECT e.updated_at FROM durable_event AS e WHERE e.workflow_id = c.id AND e.key = c.key)
    WHEN 'result' THEN (SELECT w.completed_at {{run_by_id c.id}})
END)::float8
FROM unnest(%(kinds)s::text[], %(runs)s::text[], %(keys)s::text[]) WITH ORDINALITY AS c (kind, id, key, position)
ORDER BY c.position
