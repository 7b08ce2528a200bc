-- Find the runs in which the steps that a command repeats may get an old answer. See delete_history.
--   indexes    durable_step_output_pkey, durable_message_step, durable_event_pkey
--   locks      nothing
--   returns    each run's id, and whether that answer is a "message" or the result of a "child"
WITH {{history_cuts}}, {{cut_messages}}
SELECT workflow_id, 'message' FROM cut_messages WHERE NOT is_decision
UNION
-- A message may also have arrived too late to be received.
SELECT given.id, 'message'
FROM given
CROSS JOIN LATERAL (SELECT * FROM durable_message AS m WHERE m.workflow_id = given.id OFFSET 0) AS m
WHERE m.consumed_step IS NULL AND NOT m.topic ^@ 'durable.' AND NOT m.topic ^@ 'approval '
UNION
-- A call that gives its child an id finds that child again. Other ids begin with the parent's, or with its hash.
SELECT given.id, 'child'
FROM given
CROSS JOIN LATERAL (SELECT * FROM durable_step_output AS s WHERE s.workflow_id = given.id OFFSET 0) AS s
WHERE s.child IS NOT NULL AND s.name NOT IN ('durable.result', 'durable.given_up') AND {{is_cut_off}}
    AND NOT s.child ^@ (given.id || '-' || s.step)
    AND NOT s.child ^@ encode(sha256(convert_to(given.id, 'UTF8')), 'hex')
