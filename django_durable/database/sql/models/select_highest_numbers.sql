-- Read the highest queue position and claim number in use. A finished run gets new ones if it is restarted.
-- Only queued runs have an index on their positions. Of each other kind, this reads the latest `most` rows, or all of
-- them if that is null. It also reads the `newest` runs, which are the likeliest to have drawn the last numbers.
-- New runs can crowd the copied ones out of such a sample. So it counts an old run that was ever claimed as claim 1,
-- which a sequence that has lost its value has not reached.
--   indexes    durable_line, one seek per queue and priority; durable_in_flight, durable_created_at, durable_due,
--              durable_wake_into_line, durable_turn_pkey, durable_turn_order, durable_turn_changed
--   planner    no sorts
--   locks      nothing
--   returns    position, claim number; null if there is none
WITH RECURSIVE last_queued AS (
    (
        SELECT w.queue, w.rank, w.line FROM durable_workflow_status AS w
        WHERE w.line IS NOT NULL
        ORDER BY w.queue DESC, w.rank DESC, w.line DESC LIMIT 1
    )
    UNION ALL
    SELECT next.*
    FROM last_queued AS previous, LATERAL (
        SELECT w.queue, w.rank, w.line FROM durable_workflow_status AS w
        WHERE w.line IS NOT NULL AND (w.queue, w.rank) < (previous.queue, previous.rank)
        ORDER BY w.queue DESC, w.rank DESC, w.line DESC LIMIT 1
    ) AS next
), runs AS MATERIALIZED (
    (SELECT w.id, w.seq, w.claim_seq FROM durable_workflow_status AS w ORDER BY w.created_at DESC LIMIT %(newest)s)
    UNION ALL
    (
        SELECT w.id, w.seq, w.claim_seq FROM durable_workflow_status AS w
        WHERE w.status = 'DELAYED'
        ORDER BY w.delay_until DESC LIMIT %(most)s
    )
    UNION ALL
    (
        SELECT w.id, w.seq, w.claim_seq FROM durable_workflow_status AS w
        WHERE w.status = 'WAITING' AND w.claim_seq IS NULL
        ORDER BY w.queue DESC, w.wake_at DESC LIMIT %(most)s
    )
    UNION ALL
    SELECT in_flight.*
    FROM durable_queue AS q, LATERAL (
        SELECT w.id, w.seq, w.claim_seq FROM durable_workflow_status AS w
        WHERE w.queue = q.name AND w.claim_seq IS NOT NULL
        ORDER BY w.claim_seq DESC LIMIT %(most)s
    ) AS in_flight
), oldest AS (
    SELECT w.claims FROM durable_workflow_status AS w ORDER BY w.created_at LIMIT coalesce(%(most)s::int, 0)
), turns AS (
    SELECT own.position
    FROM runs, LATERAL (SELECT t.position FROM durable_turn AS t WHERE t.workflow_id = runs.id OFFSET 0) AS own
    UNION ALL
    (
        SELECT t.position FROM durable_turn AS t
        WHERE t.state <> 'left'
        ORDER BY t.key DESC, t.state DESC, t.position DESC LIMIT %(most)s
    )
)
SELECT
    greatest(
        (SELECT max(line) FROM last_queued),
        (SELECT max(seq) FROM runs),
        -- A run that goes first among those of its key has 2^62 subtracted from its position.
        (SELECT max(position & ((1::bigint << 62) - 1)) FROM turns),
        (SELECT t.change_seq FROM durable_turn AS t WHERE t.change_seq IS NOT NULL ORDER BY t.change_seq DESC LIMIT 1)
    ),
    greatest((SELECT max(claim_seq) FROM runs), (SELECT 1 FROM oldest WHERE claims > 0 LIMIT 1))
