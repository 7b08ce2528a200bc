-- Make these schedules compute their next occurrence from now, unless they have changed since they were read.
-- Also clear `last_fired_at` if it is more than `tolerance` in the future.
--   indexes    durable_schedule_pkey
--   locks      FOR UPDATE SKIP LOCKED
--   returns    nothing
UPDATE durable_schedule AS s
SET next_at = NULL, starts_after = statement_timestamp(),
    last_fired_at = CASE WHEN s.last_fired_at <= statement_timestamp() + %(tolerance)s::interval THEN s.last_fired_at END
WHERE s.name = ANY(ARRAY(
    SELECT unchanged.name
    FROM unnest(%(names)s::text[], %(next)s::timestamptz[]) AS seen (name, next_at)
    CROSS JOIN LATERAL (
        SELECT own.name FROM durable_schedule AS own
        WHERE own.name = seen.name AND own.next_at = seen.next_at
        FOR UPDATE SKIP LOCKED
    ) AS unchanged
))
