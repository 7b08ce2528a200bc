-- Given the `writers` of a batch, revoke the claims whose commits were lost, and list the runs to skip.
-- The advisory lock marks the transaction as the executor's, so that recovery can end it if that process freezes.
revoked AS (
    UPDATE durable_workflow_status AS w
    SET claim_token = gen_random_uuid()
    WHERE w.id = ANY(ARRAY(SELECT id FROM writers WHERE is_locked AND is_lost))
    RETURNING w.id
)
SELECT
    set_config('durable.skipped', ARRAY(SELECT id FROM writers WHERE is_locked IS NULL OR is_lost)::text, true)::text[],
    ARRAY(SELECT id FROM writers WHERE is_superseded),
    ARRAY(SELECT revoked.id FROM revoked),
    {{server_start}},
    pg_current_xact_id()::text,
    (
        SELECT count(pg_advisory_xact_lock_shared({{executor_mark}}, hashtext(executor_id::text)))
        FROM (SELECT executor_id FROM writers WHERE is_locked LIMIT 1) AS one
    ),
    {{commit_to_disk}}
