-- Put a key on hold until a time, or for some seconds. An existing hold is never shortened.
--   indexes    durable_limit_hold_pkey
--   locks      the hold
--   returns    nothing
INSERT INTO durable_limit_hold AS h (key, until)
VALUES (%(key)s, coalesce(%(until)s::timestamptz, clock_timestamp() + make_interval(secs => %(seconds)s)))
ON CONFLICT (key) DO UPDATE SET until = excluded.until WHERE h.until < excluded.until
