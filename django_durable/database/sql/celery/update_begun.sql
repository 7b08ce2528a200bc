-- Mark that an attempt of a task begins, if the claim token matches and the task isn't revoked.
-- An attempt that already has a mark is refused, unless this very call has written it and then lost the response.
--   indexes    durable_workflow_status_pkey, durable_celery_result_pkey
--   planner    long-lived
--   locks      the run
--   returns    whether the result backend has a row for the task; nothing if the attempt is refused
UPDATE durable_workflow_status AS w
SET headers = w.headers || %(mark)s::jsonb
WHERE w.id = %(id)s::text AND w.claim_token = %(token)s
    AND (w.headers -> 'begun' IS DISTINCT FROM %(mark)s::jsonb -> 'begun' OR w.headers @> %(mark)s::jsonb)
    AND NOT EXISTS (SELECT FROM durable_celery_result AS r WHERE r.key = %(revocation)s::text)
RETURNING EXISTS (SELECT FROM durable_celery_result AS r WHERE r.key = %(key)s::text), {{commit_to_disk}}
