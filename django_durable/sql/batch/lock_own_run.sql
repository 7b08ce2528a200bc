-- Begin a batch of one run inside a longer transaction. This does what lock_writers does, but waits for the lock.
--   rides on   durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE; a shared advisory lock, which nobody waits for
--   returns    the same as lock_writers
WITH owned AS MATERIALIZED (
    SELECT w.executor_id
    FROM durable_workflow_status AS w
    WHERE w.id = %(id)s::text AND w.claim_token = %(token)s
    FOR NO KEY UPDATE
)
SELECT set_config('durable.skipped', lost.ids::text, true)::text[], lost.ids, {{server_start}}, pg_current_xact_id()::text,
    (SELECT count(pg_advisory_xact_lock_shared({{executor_mark}}, hashtext(executor_id::text))) FROM owned)
FROM (SELECT ARRAY(SELECT %(id)s::text WHERE NOT EXISTS (SELECT FROM owned))) AS lost (ids)
