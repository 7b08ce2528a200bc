-- Move the starts that rate limits count, their waiters and the holds back, to simulate passing time in tests.
--   indexes    none: it reads the whole tables
--   locks      every row
--   returns    nothing
WITH passed AS MATERIALIZED (
    SELECT make_interval(secs => extract(epoch FROM %(by)s::interval)::float8) AS time
), waiters AS (
    UPDATE durable_rate_waiter AS t SET due_at = t.due_at - passed.time FROM passed
), holds AS (
    UPDATE durable_limit_hold AS h SET until = h.until - passed.time FROM passed
)
UPDATE durable_rate_start AS s SET started_at = s.started_at - passed.time FROM passed
