-- Count the due runs of a queue that go before a run of this `rank`, among the `most` that have been due the longest.
-- `wake_at` is when that run became due, or null if it is queued.
--   indexes    durable_wake, durable_wake_into_line
--   planner    no sorts
--   locks      nothing
--   returns    runs, when the first of them became due
SELECT count(*), min(due.wake_at)
FROM (SELECT %(queue)s::text AS name) AS q
CROSS JOIN LATERAL (
    SELECT w.rank, w.wake_at FROM ({{woken_runs q.name}}) AS w WHERE {{is_not_paused}} ORDER BY w.wake_at LIMIT %(most)s
) AS due
WHERE (due.rank, due.wake_at) < (%(rank)s, coalesce(%(wake_at)s::timestamptz, 'infinity'))
