-- Delay a run for a retry or a snooze, or because this worker lacks its code. The claim token must match.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey, durable_queue_pkey
--   locks      the row
--   returns    the id; nothing if the run was superseded
UPDATE durable_workflow_status AS w
SET status = 'DELAYED', delay_until = clock_timestamp() + %(delay)s::interval, updated_at = clock_timestamp(),
    seq = CASE WHEN %(keeps_position)s THEN w.seq END, attempt = w.attempt + %(failures)s,
    claims = greatest(w.claims - %(forgiven)s, 0), started_at = NULL,
    -- See the trigger durable_wake_stopped_run.
    claim_seq = CASE
        WHEN %(keeps_limits)s AND (SELECT q.waiting_holds_slot FROM durable_queue AS q WHERE q.name = w.queue) IS NOT FALSE
        THEN w.claim_seq
    END,
    -- A run that is only put back hasn't got past the point at which it has stopped.
    error = coalesce(%(error)s, CASE WHEN %(keeps_position)s AND {{stop_mark}} <> '' THEN w.error END),
    failed_attempts = CASE WHEN %(failures)s > 0 THEN {{failed_attempts}} ELSE w.failed_attempts END,
    headers = CASE WHEN %(may_begin_again)s THEN w.headers - 'begun' ELSE w.headers END,
    {{unclaimed_columns}}, {{restored_if_unstarted}}, {{expiry_if_never_begun}}
FROM (VALUES (%(seconds)s::float8)) AS execution (seconds)
WHERE w.id = %(id)s AND w.claim_token = %(token)s AND w.id <> ALL({{skipped}})
RETURNING w.id
