-- The step number at or before which a cut of the history deletes record `s`.
-- See workflows/concurrency/timers.py.
CASE WHEN s.name = 'durable.asyncio_timer' THEN (s.output::jsonb ->> 'call')::int ELSE abs(s.step) END
