-- Before runs are deleted, turn those whose cancelled body is still executing into stand-ins. A stand-in has another
-- id and none of the run's data. It keeps the run's turn and keys, and counts toward limits until the body has ended.
--   indexes    durable_workflow_status_pkey, durable_turn_pkey
--   locks      the runs, which the transaction has already locked, and their turns
--   returns    nothing
WITH executing AS MATERIALIZED (
    SELECT w.id, w.cancelled_claim AS token
    FROM durable_workflow_status AS w
    WHERE w.id = ANY(%(ids)s::text[]) AND w.cancelled_claim IS NOT NULL
), turns AS (
    UPDATE durable_turn AS t
    SET workflow_id = {{stand_in_id executing}}
    FROM executing
    WHERE t.workflow_id = ANY(ARRAY[executing.id])
)
UPDATE durable_workflow_status AS w
SET id = {{stand_in_id executing}}, name = 'django_durable.deleted',
    headers = jsonb_strip_nulls(jsonb_build_object('turn', w.headers -> 'turn', 'unique_call', w.headers -> 'unique_call')),
    input = '{"args": [], "kwargs": {}}', serialization = 'json', error = NULL, attributes = '{}', activity = NULL,
    failed_attempts = NULL, parent_id = NULL, parent_step = NULL, forked_from = NULL, schedule_name = NULL,
    deadline = NULL, updated_at = clock_timestamp()
FROM executing
WHERE w.id = ANY(ARRAY[executing.id])
