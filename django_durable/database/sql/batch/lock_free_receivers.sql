-- Lock the receivers of a batch's messages, so that they cannot suspend until the messages are committed.
-- A message with an idempotency key also excludes other senders, or its insert could have to wait for theirs.
--   indexes    durable_workflow_status_pkey
--   planner    no sorts
--   locks      FOR KEY SHARE SKIP LOCKED; for a message with a key, FOR UPDATE SKIP LOCKED
--   returns    the skipped runs, and the array indexes (from 0) of the receivers that don't exist
WITH blocked AS MATERIALIZED (
    SELECT given.writer, given.position::int - 1 AS index,
        (SELECT true {{run_by_id given.id}}) IS NULL AS is_missing
    FROM unnest(%(writers)s::text[], %(ids)s::text[], %(has_keys)s::boolean[])
        WITH ORDINALITY AS given (writer, id, has_key, position)
    WHERE CASE
        WHEN given.writer = ANY({{skipped}}) THEN true
        WHEN given.has_key
            THEN (SELECT true {{run_by_id given.id}} FOR UPDATE SKIP LOCKED)
        ELSE (SELECT true {{run_by_id given.id}} FOR KEY SHARE SKIP LOCKED)
    END IS NULL
)
SELECT {{skip_blocked}}, ARRAY(SELECT blocked.index FROM blocked WHERE blocked.is_missing)
