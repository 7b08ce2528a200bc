-- Whether `s` is the retry record of a step that has failed or snoozed, and does not have an outcome yet.
s.step < 0 AND s.name = 'durable.retries' AND NOT {{is_first_attempt}}
    AND (SELECT true FROM durable_step_output AS ended WHERE ended.workflow_id = s.workflow_id AND ended.step = -s.step) IS NULL
