-- Mark this transaction as one of the executor that holds these claims, so that recovery can end it if that freezes.
--   rides on   durable_workflow_status_pkey
--   locks      a shared advisory lock, which nobody waits for
--   returns    nothing of use
SELECT pg_advisory_xact_lock_shared({{executor_mark}}, hashtext(w.executor_id::text))
FROM durable_workflow_status AS w
WHERE w.id = ANY(%(ids)s::text[]) AND w.claim_token = ANY(%(tokens)s::uuid[])
