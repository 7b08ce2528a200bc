-- Move the times of all messages and events back, to simulate passing time in tests.
-- A run that wakes up compares them with the deadlines of its timers.
--   indexes    none: it reads the whole tables
--   locks      every row
--   returns    nothing
WITH passed AS MATERIALIZED (
    SELECT make_interval(secs => extract(epoch FROM %(by)s::interval)::float8) AS time
), events AS (
    UPDATE durable_event AS e SET updated_at = e.updated_at - passed.time FROM passed
)
UPDATE durable_message AS m SET sent_at = m.sent_at - passed.time FROM passed
