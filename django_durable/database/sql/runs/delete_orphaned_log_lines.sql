-- Delete the log lines of those of these runs that no longer exist. insert_log_lines doesn't lock an unfinished run,
-- so it can miss a transaction that is cancelling and deleting it.
--   indexes    durable_workflow_status_pkey, durable_stream_entry_pkey
--   locks      the rows it deletes
--   returns    nothing
DELETE FROM durable_stream_entry AS t
WHERE t.key = %(key)s::text AND t.workflow_id = ANY(ARRAY(
    SELECT given.id
    FROM unnest(%(ids)s::text[]) AS given (id)
    WHERE (SELECT true FROM durable_workflow_status AS w WHERE w.id = given.id) IS NULL
))
