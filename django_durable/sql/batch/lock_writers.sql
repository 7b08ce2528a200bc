-- Begin a batch: lock the runs that write in it, and check their claim tokens. The batch skips the writes of the rest.
-- The advisory lock marks the transaction as the executor's, so that recovery can end it if that process freezes.
--   rides on   durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED; a shared advisory lock, which nobody waits for
--   returns    the ids of the skipped runs, those of them that are superseded, the server's start time,
--              the transaction's id
WITH writers AS MATERIALIZED (
    SELECT given.*, owned.*
    FROM unnest(%(ids)s::text[], %(tokens)s::uuid[], %(ends)s::boolean[]) AS given (id, token, ends)
    LEFT JOIN LATERAL (
        SELECT true AS is_held, w.awaited, w.executor_id {{run_of_given}} FOR NO KEY UPDATE SKIP LOCKED
    ) AS owned ON true
)
SELECT
    set_config('durable.skipped', ARRAY(SELECT id FROM writers WHERE is_held IS NULL)::text, true)::text[],
    ARRAY(SELECT id FROM writers AS given WHERE is_held IS NULL AND (SELECT true {{run_of_given}}) IS NULL),
    {{server_start}},
    pg_current_xact_id()::text,
    set_config('durable.awaited', ARRAY(SELECT id FROM writers WHERE ends AND awaited)::text, true) IS NULL,
    (
        SELECT count(pg_advisory_xact_lock_shared({{executor_mark}}, hashtext(executor_id::text)))
        FROM (SELECT executor_id FROM writers WHERE is_held LIMIT 1) AS one
    )
