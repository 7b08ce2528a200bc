-- Stop comparing some parameters in the records that runs have of one step, including its retry record if it has begun.
-- Enqueues share their records' name, so only those of the same function as the record `number` are changed.
-- `parameters` has a JSON array of names for each call. If that is empty, none of the call's arguments is compared.
--   indexes    durable_step_output_pkey; coalesce() hides how rare digests may be, which would favour a scan of the
--              whole table
--   locks      the records; the transaction has already locked the runs
--   returns    nothing
UPDATE durable_step_output AS s
SET digest = CASE
    WHEN given.parameters = '[]' THEN NULL
    WHEN NOT starts_with(s.digest, '{') THEN s.digest -- See runs/digests.py.
    ELSE jsonb_set(s.digest::jsonb, '{ignored}', coalesce(s.digest::jsonb -> 'ignored', '[]') || given.parameters)::text
END
FROM unnest(%(ids)s::text[], %(names)s::text[], %(numbers)s::int[], %(parameters)s::text[]::jsonb[])
    AS given (id, name, number, parameters)
WHERE s.workflow_id = ANY(ARRAY[given.id]) AND coalesce(s.digest, '') <> '' AND CASE s.name
    WHEN 'durable.retries' THEN s.fingerprints::jsonb ->> 'step' = given.name
    WHEN given.name THEN s.fingerprints::jsonb ->> 'name' IS NOT DISTINCT FROM (
        SELECT changed.fingerprints::jsonb ->> 'name' FROM durable_step_output AS changed
        WHERE changed.workflow_id = given.id AND changed.step = given.number
    )
END
