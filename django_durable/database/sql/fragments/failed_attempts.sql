-- Append the current attempt to a run's failed attempts, and keep the last 20.
(CASE WHEN jsonb_array_length(w.failed_attempts) >= 20 THEN w.failed_attempts - 0 ELSE coalesce(w.failed_attempts, '[]') END)
    || jsonb_build_object(
        'executor', w.executor_id, 'started_at', {{start_of_code execution.seconds}}, 'ended_at', clock_timestamp(),
        'error', %(error)s::text
    )
