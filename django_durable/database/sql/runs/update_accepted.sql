-- Clear the errors of runs, and the digests in their records of one step, including its retry record if it has begun.
-- Enqueues share their records' name, so only those of the same function as the record `number` are cleared.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey; coalesce() hides how rare digests may be, which
--              would favour a scan of the whole table
--   locks      the records; the transaction has already locked the runs
--   returns    nothing
WITH records AS (
    UPDATE durable_step_output AS s
    SET digest = NULL
    FROM unnest(%(ids)s::text[], %(names)s::text[], %(numbers)s::int[]) AS given (id, name, number)
    WHERE s.workflow_id = ANY(ARRAY[given.id]) AND coalesce(s.digest, '') <> '' AND CASE s.name
        WHEN 'durable.retries' THEN s.fingerprints::jsonb ->> 'step' = given.name
        WHEN given.name THEN s.fingerprints::jsonb ->> 'name' IS NOT DISTINCT FROM (
            SELECT changed.fingerprints::jsonb ->> 'name' FROM durable_step_output AS changed
            WHERE changed.workflow_id = given.id AND changed.step = given.number
        )
    END
)
UPDATE durable_workflow_status AS w SET error = NULL WHERE w.id = ANY(%(ids)s::text[])
