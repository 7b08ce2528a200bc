-- Add a step to the waiters of a key, or postpone it in its old position. It is due at the Unix time `due`.
-- A step far back in the line passes `gap`, which makes it due at least that many seconds after the previous one.
--   indexes    durable_rate_waiter_line, durable_rate_waiter_call
--   locks      the waiter
--   returns    the Unix time at which it is due
INSERT INTO durable_rate_waiter AS t (key, call, workflow_id, step, cost, due_at)
SELECT %(key)s, %(call)s, %(workflow_id)s, %(step)s, %(cost)s::int, greatest(to_timestamp(%(due)s), (
    SELECT ahead.due_at + make_interval(secs => %(gap)s)
    FROM durable_rate_waiter AS ahead
    WHERE %(gap)s::float8 IS NOT NULL AND ahead.key = %(key)s AND ahead.id < coalesce(
        (SELECT own.id FROM durable_rate_waiter AS own WHERE own.call = %(call)s), 9223372036854775807
    )
    ORDER BY ahead.id DESC
    LIMIT 1
))
ON CONFLICT (call) DO UPDATE
-- A call whose key has changed joins the back of the new one.
SET id = CASE WHEN t.key = excluded.key THEN t.id ELSE excluded.id END,
    key = excluded.key, cost = excluded.cost, due_at = excluded.due_at
RETURNING extract(epoch FROM t.due_at)::float8
