-- The columns that a claim sets. A woken run still counts toward its limits, and a deadline is never extended.
status = 'PENDING', claim_token = %(token)s, cancelled_claim = NULL, executor_id = %(executor)s,
    claim_seq = coalesce(w.claim_seq, nextval('durable_claim_seq')), claims = w.claims + 1, started_at = clock_timestamp(),
    deadline = least(w.deadline, clock_timestamp() + make_interval(secs => extract(epoch FROM w.timeout)::float8)),
    app_version = coalesce(w.app_version, %(version)s),
    deadline_before_claim = w.deadline, version_before_claim = w.app_version,
    -- A run that a release before 0.12.0 has begun stays lenient.
    is_strict = w.is_strict OR (
        w.last_executor IS NULL AND w.status <> 'WAITING'
        AND (SELECT true FROM durable_step_output AS s WHERE s.workflow_id = w.id LIMIT 1) IS NULL
    )
