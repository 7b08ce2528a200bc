-- Continue the scan of select_in_flight. Unless it ends, look up the runs in flight of these `groups`. The name 'k' stands
-- for the groups of all limit keys together.
-- A single group is a range too. With `=`, the ORDER BY wouldn't select the index, and with `= ANY`, PostgreSQL before
-- 17 would read the whole queue.
--   indexes    durable_in_flight, index only; durable_group_in_flight, index only, one seek per group
--   planner    no sorts, long-lived
--   locks      nothing; exact only if the transaction has locked the queue's row
--   returns    an array of the groups that have runs, one of their counts, and the fields of claims.in_flight.Scanned
SELECT lookups.groups, lookups.counts, {{scanned_columns}}
FROM {{table_buffers}} AS before (buffers)
CROSS JOIN LATERAL (
    SELECT count(*) AS runs, count(w.executor_id) AS running, max(w.claim_seq) AS last,
        string_agg(w.group_key, E'\x1f') AS groups
    FROM ({{next_in_flight}}) AS w
) AS scan
CROSS JOIN LATERAL (
    SELECT array_agg(given.name) AS groups, array_agg(found.runs) AS counts
    FROM unnest(%(groups)s::text[]) AS given (name)
    CROSS JOIN LATERAL (
        SELECT count(*) AS runs
        FROM (
            SELECT FROM durable_workflow_status AS w
            WHERE w.queue = %(queue)s AND w.claim_seq IS NOT NULL
                AND w.group_key BETWEEN given.name AND CASE given.name WHEN 'k' THEN 'l' ELSE given.name END
            ORDER BY w.group_key
        ) AS w
    ) AS found
    WHERE scan.runs >= %(most)s::bigint AND found.runs > 0
) AS lookups
