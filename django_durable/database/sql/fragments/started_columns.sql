-- The columns that a claim sets. A woken run still counts toward its limits, and a deadline is never extended.
status = 'PENDING', claim_token = %(token)s, cancelled_claim = NULL, executor_id = %(executor)s,
    claim_seq = coalesce(w.claim_seq, nextval('durable_claim_seq')), claims = w.claims + 1, started_at = clock_timestamp(),
    deadline = least(w.deadline, clock_timestamp() + make_interval(secs => extract(epoch FROM w.timeout)::float8)),
    app_version = coalesce(w.app_version, %(version)s),
    deadline_before_claim = w.deadline, version_before_claim = w.app_version,
    -- A run keeps the rules of the release that began it. Workers of 0.12.0 read and write only is_strict.
    (rules, is_strict) = (
        SELECT kept.rules, kept.rules >= 12
        FROM coalesce(w.rules, CASE
            WHEN w.is_strict THEN 12
            WHEN w.last_executor IS NOT NULL OR w.status = 'WAITING' THEN 11
            ELSE coalesce((SELECT 11 FROM durable_step_output AS s WHERE s.workflow_id = w.id LIMIT 1), 13)
        END) AS kept (rules)
    )
