-- Move the times in all checkpoints back, including timers and retry delays, to simulate passing time in tests.
-- All move by the same amount, because a replay depends on the order in which calls ended.
--   indexes    none: it reads the whole table
--   locks      every row
--   returns    nothing
UPDATE durable_step_output AS s
SET started_at = s.started_at - make_interval(secs => extract(epoch FROM %(by)s::interval)::float8),
    completed_at = s.completed_at - make_interval(secs => extract(epoch FROM %(by)s::interval)::float8),
    output = CASE
        WHEN s.name = ANY(%(timers)s::text[])
            THEN (s.output::numeric - extract(epoch FROM %(by)s::interval))::text
        WHEN s.name IN ('durable.retries', 'durable.asyncio_timer') AND s.step < 0
            THEN jsonb_set(
                s.output::jsonb, '{until}',
                to_jsonb((s.output::jsonb ->> 'until')::numeric - extract(epoch FROM %(by)s::interval))
            )::text
        ELSE s.output
    END
