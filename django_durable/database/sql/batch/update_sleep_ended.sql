-- Record when a sleep ended, so that a replay ends it in the same order relative to the body's other branches.
-- A worker only estimates the time, so a sleep may end slightly early. Its wake-up time is then corrected, because a
-- replay regards a sleep as unfinished while `completed_at` is before that time.
--   indexes    durable_step_output_pkey
--   locks      the rows it writes
--   returns    the run's id
WITH {{own_run}}, ended AS (
    UPDATE durable_step_output AS s
    SET completed_at = clock.instant, output = least(%(until)s::float8, date_part('epoch', clock.instant))::text
    FROM (SELECT clock_timestamp() AS instant) AS clock
    WHERE s.workflow_id = (SELECT owned.id FROM owned) AND s.step = %(step)s
)
SELECT owned.id FROM owned
