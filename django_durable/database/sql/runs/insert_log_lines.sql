-- Store log lines at step 0, where no retry or rewind deletes them. An unfinished run is not locked, because that would
-- erase the proof of its latest write (see lost_commits). An ended run is, so that no line outlives its deletion.
--   indexes    durable_workflow_status_pkey, durable_stream_entry_pkey
--   locks      ended runs FOR KEY SHARE; it skips the lines of those that a command has locked
--   returns    nothing
INSERT INTO durable_stream_entry (workflow_id, key, position, step, value, serialization, closes, written_at)
SELECT line.id, %(key)s::text, line.position, 0, line.value, %(serialization)s::text, false, line.at
FROM unnest(%(ids)s::text[], %(positions)s::bigint[], %(values)s::text[], %(times)s::timestamptz[])
    AS line (id, position, value, at)
WHERE CASE
    WHEN (SELECT w.completed_at IS NULL FROM durable_workflow_status AS w WHERE w.id = line.id) THEN true
    ELSE (SELECT true FROM durable_workflow_status AS w WHERE w.id = line.id FOR KEY SHARE SKIP LOCKED)
END
ON CONFLICT DO NOTHING
