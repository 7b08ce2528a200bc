-- Keep only the latest log lines of these runs.
--   indexes    durable_stream_entry_pkey
--   locks      the rows it deletes; it skips those that are being deleted with their run
--   returns    nothing
WITH old AS (
    SELECT line.address
    FROM unnest(%(ids)s::text[]) AS given (id)
    CROSS JOIN LATERAL (
        SELECT e.ctid AS address FROM durable_stream_entry AS e
        WHERE e.workflow_id = given.id AND e.key = %(key)s::text
        ORDER BY e.written_at DESC OFFSET %(kept)s
    ) AS line
)
DELETE FROM durable_stream_entry AS t
WHERE t.ctid = ANY(ARRAY(
    SELECT e.ctid FROM durable_stream_entry AS e
    WHERE e.ctid = ANY(ARRAY(SELECT old.address FROM old))
    FOR UPDATE SKIP LOCKED
))
