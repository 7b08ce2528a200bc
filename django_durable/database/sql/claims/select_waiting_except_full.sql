-- Read the next queued runs, skipping the limit keys, partitions and groups that the claim has excluded.
-- It scans at most `stretch` rows, so that the claim can switch to listing groups instead of scanning the whole queue.
--   indexes    durable_line, index only; a second scan finds the last position if too few runs matched
--   planner    no sorts
--   locks      nothing
--   returns    id, rank, line, partition_key, limit_key in queue order. If fewer than `size` runs matched, an extra row
--              with a null id gives the last position scanned. That row is missing if the queue ended sooner
WITH found AS MATERIALIZED (
    SELECT w.id, w.rank, w.line, w.partition_key, w.limit_key
    FROM (
        SELECT w.id, w.rank, w.line, w.partition_key, w.limit_key, w.expires_at, w.app_version
        FROM durable_workflow_status AS w
        WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND (w.rank, w.line) > (%(rank)s::int, %(line)s::bigint)
        ORDER BY w.rank, w.line
        LIMIT %(stretch)s
    ) AS w
    WHERE (%(keys)s = '' OR w.limit_key IS NULL
            OR w.limit_key NOT IN (SELECT unnest(string_to_array(%(keys)s, E'\x1f'))))
        AND (%(partitions)s::text[] = '{}'
            OR coalesce(w.partition_key, '') NOT IN (SELECT unnest(%(partitions)s::text[])))
        AND (%(key_groups)s::text[] = '{}' OR w.partition_key IS NOT NULL
            OR coalesce(w.limit_key, '') NOT IN (SELECT unnest(%(key_groups)s::text[])))
        AND {{may_start_now}}
    LIMIT %(size)s
)
SELECT found.id, found.rank, found.line, found.partition_key, found.limit_key FROM found
UNION ALL
(
    SELECT NULL, w.rank, w.line, NULL, NULL
    FROM durable_workflow_status AS w
    WHERE w.queue = %(queue)s AND w.line IS NOT NULL AND (w.rank, w.line) > (%(rank)s::int, %(line)s::bigint)
        AND (SELECT count(*) FROM found) < %(size)s
    ORDER BY w.rank, w.line
    OFFSET %(stretch)s - 1
    LIMIT 1
)
