-- Begin a batch: lock the runs that write in it, and check their claim tokens and their earlier commits.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey
--   planner    no sorts, long-lived
--   locks      FOR NO KEY UPDATE SKIP LOCKED; a shared advisory lock, which nobody waits for
--   returns    the ids of the skipped runs, those that were superseded, those whose claims it revoked, the server's
--              start time, and the transaction's id
WITH checked AS MATERIALIZED (SELECT {{lost_commits}} AS lost),
writers AS MATERIALIZED (
    SELECT given.id, given.ends, owned.*, given.id = ANY(checked.lost) AS is_lost,
        owned.is_locked IS NULL AND (SELECT true {{run_of_given}}) IS NULL AS is_superseded
    FROM checked
    CROSS JOIN unnest(%(ids)s::text[], %(tokens)s::uuid[], %(ends)s::boolean[]) AS given (id, token, ends)
    LEFT JOIN LATERAL (
        -- The reference to `checked` makes the check come before the lock.
        SELECT checked.lost IS NOT NULL AS is_locked, w.awaited, w.executor_id {{run_of_given}}
        FOR NO KEY UPDATE SKIP LOCKED
    ) AS owned ON true
), {{begin_batch}},
    set_config('durable.awaited', ARRAY(SELECT id FROM writers WHERE ends AND awaited)::text, true) IS NULL
