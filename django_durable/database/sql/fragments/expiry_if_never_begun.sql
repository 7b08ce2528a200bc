-- A run that has ever begun has started in time, even if its body did not begin under this claim.
expires_at = CASE
        WHEN w.id <> ALL(%(unstarted)s::text[]) OR w.activity @> '[{"event": "interrupt"}]' THEN NULL
        WHEN (SELECT true FROM durable_step_output AS s WHERE s.workflow_id = w.id LIMIT 1) IS NULL THEN w.expires_at
    END
