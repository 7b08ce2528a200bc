-- Count the runs of higher priority that wait in other queues for the given limit keys.
--   rides on   durable_line, one seek per queue; reads the first 20 runs of each of the first 100 queues
--   locks      nothing
--   returns    each key that such runs wait for, and their number
SELECT given.key, count(*)
FROM unnest(string_to_array(%(keys)s, E'\x1f'), %(ranks)s::int[]) AS given (key, rank)
JOIN (
    SELECT first.limit_key, first.rank
    FROM (
        SELECT q.name
        FROM durable_queue AS q
        WHERE q.name <> %(queue)s AND q.paused_at IS NULL
        ORDER BY q.name
        LIMIT 100
    ) AS q
    CROSS JOIN LATERAL (
        SELECT w.limit_key, w.rank
        FROM durable_workflow_status AS w
        WHERE w.queue = q.name AND w.line IS NOT NULL AND w.rank < %(below)s
        ORDER BY w.rank, w.line
        LIMIT 20
    ) AS first
) AS urgent ON urgent.limit_key = given.key AND urgent.rank < given.rank
GROUP BY given.key
