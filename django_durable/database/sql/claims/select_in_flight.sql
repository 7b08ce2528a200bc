-- Scan the first `most` runs in flight of a queue, and find all those of `executor`. See claims/in_flight.py.
--   indexes    durable_in_flight, index only, from the oldest run in flight; durable_holders if there are more runs
--   planner    no sorts, long-lived
--   locks      nothing; exact only if the transaction has locked the queue's row
--   returns    the lowest claim number, the partition of each run of `executor`, the fields of claims.in_flight.Scanned
SELECT scan.first, CASE WHEN scan.runs < %(most)s::bigint THEN scan.own ELSE ARRAY({{own_runs}}) END, {{scanned_columns}}
FROM {{table_buffers}} AS before (buffers)
CROSS JOIN LATERAL (
    SELECT count(*) AS runs, count(w.executor_id) AS running, min(w.claim_seq) AS first, max(w.claim_seq) AS last,
        string_agg(w.group_key, E'\x1f') FILTER (WHERE %(with_groups)s) AS groups,
        array_agg(w.partition_key) FILTER (WHERE w.executor_id = %(executor)s::uuid) AS own
    FROM ({{next_in_flight}}) AS w
) AS scan
