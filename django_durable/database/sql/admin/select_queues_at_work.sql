-- Count the backlog and the running and in-flight runs of each queue, and find its next run and the one that has waited
-- longest. The backlog consists of the queued runs and the suspended runs that are due.
-- `names` selects the queues, whether they exist or not. Null selects all of them.
-- Each count stops at `most`. The search for the two runs reads the first queued run of each of the 20 highest
-- priorities, and the 1,000 runs that have been due the longest. Within a priority, due runs go first.
-- A run of a `paused` workflow is counted, but is never the oldest, and is the next only if there is no other.
--   indexes    durable_queue_pkey, durable_line, durable_wake, durable_wake_into_line, durable_in_flight
--   planner    no sorts
--   locks      nothing
--   returns    queue, concurrency, whether it is paused, runs in the backlog, running runs, runs in flight, id of the
--              next run, id of the oldest run, how long that run has waited, id of the first queued run
SELECT q.name, q.concurrency, q.paused_at IS NOT NULL, waiting.count, running.count, in_flight.count,
    coalesce(heads.next_id, first.id, (SELECT w.id FROM ({{woken_runs q.name}}) AS w LIMIT 1)),
    heads.oldest_id, statement_timestamp() - heads.since, coalesce(heads.queued_id, first.id)
FROM (
    -- The queues to report on, up to `queues` of them.
    SELECT q.name, q.concurrency, q.paused_at FROM durable_queue AS q WHERE %(names)s::text[] IS NULL
    UNION ALL
    SELECT given.name, q.concurrency, q.paused_at
    FROM unnest(%(names)s::text[]) AS given (name)
    LEFT JOIN durable_queue AS q ON q.name = given.name
    ORDER BY name
    LIMIT %(queues)s
) AS q
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM (
        SELECT FROM durable_workflow_status AS w WHERE w.queue = q.name AND w.line IS NOT NULL
        UNION ALL
        SELECT FROM ({{woken_runs q.name}}) AS w
        LIMIT %(most)s
    ) AS backlog
) AS waiting
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM (
        SELECT FROM durable_workflow_status AS w
        WHERE w.queue = q.name AND w.claim_seq IS NOT NULL LIMIT %(most)s
    ) AS flight
) AS in_flight
CROSS JOIN LATERAL (
    SELECT count(*) AS count
    FROM (
        SELECT FROM durable_workflow_status AS w
        WHERE w.queue = q.name AND w.claim_seq IS NOT NULL AND w.status = 'PENDING' LIMIT %(most)s
    ) AS flight
) AS running
LEFT JOIN LATERAL (
    SELECT w.id
    FROM durable_workflow_status AS w
    WHERE w.queue = q.name AND w.line IS NOT NULL
    ORDER BY w.rank, w.line
    LIMIT 1
) AS first ON true
LEFT JOIN LATERAL (
    -- Find the next and the oldest run. `of_priority` lists the first queued run of each priority, with one seek each.
    WITH RECURSIVE of_priority AS (
        (
            SELECT w.rank, w.id, w.updated_at AS since, 1 AS place
            FROM durable_workflow_status AS w
            WHERE w.queue = q.name AND w.line IS NOT NULL AND {{is_not_paused}}
            ORDER BY w.rank, w.line
            LIMIT 1
        )
        UNION ALL
        SELECT next.rank, next.id, next.since, of_priority.place + 1
        FROM of_priority
        CROSS JOIN LATERAL (
            SELECT w.rank, w.id, w.updated_at AS since
            FROM durable_workflow_status AS w
            WHERE w.queue = q.name AND w.line IS NOT NULL AND w.rank > of_priority.rank AND {{is_not_paused}}
            ORDER BY w.rank, w.line
            LIMIT 1
        ) AS next
        WHERE of_priority.place < 20
    ), candidate AS (
        -- Those runs, and the runs that have been due the longest.
        SELECT of_priority.rank, of_priority.id, of_priority.since, true AS is_queued FROM of_priority
        UNION ALL (
            SELECT w.rank, w.id, w.wake_at, false
            FROM ({{woken_runs q.name}}) AS w
            WHERE {{is_not_paused}}
            ORDER BY w.wake_at
            LIMIT 1000
        )
    )
    SELECT (array_agg(c.id ORDER BY c.rank, c.is_queued, c.since))[1] AS next_id,
        (array_agg(c.id ORDER BY c.rank) FILTER (WHERE c.is_queued))[1] AS queued_id,
        (array_agg(c.id ORDER BY c.since))[1] AS oldest_id, min(c.since) AS since
    FROM candidate AS c
) AS heads ON true
ORDER BY q.name
