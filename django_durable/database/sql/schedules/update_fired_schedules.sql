-- Save the last occurrence for which each schedule started a run, and its next occurrence.
--   indexes    durable_schedule_pkey
--   locks      the rows, which the caller has locked
--   returns    nothing
UPDATE durable_schedule AS s
SET next_at = done.next_at, last_fired_at = coalesce(done.fired_at, s.last_fired_at), problem = done.problem
FROM unnest(
    %(names)s::text[], %(next)s::timestamptz[], %(fired)s::timestamptz[], %(problems)s::text[]
) AS done (name, next_at, fired_at, problem)
WHERE s.name = ANY(ARRAY[done.name])
