-- Count the dead rows of the table of runs, and find how many transactions the xmin horizon is behind.
-- Every role may read the horizon of all sessions. Standbys have no database, and autovacuum, which holds nothing back,
-- has no user.
-- The horizon only matters if there are `many` dead rows. Finding it costs time for every session of the server.
--   indexes    none
--   planner    ignores sorts, long-lived
--   locks      nothing
--   returns    the dead rows by the server's statistics, and the age of the horizon, or 0 if they are few
SELECT dead.rows, CASE WHEN dead.rows < %(many)s::bigint THEN 0 ELSE greatest(
    (
        SELECT max(age(a.backend_xmin))
        FROM pg_stat_get_activity(NULL) AS a
        LEFT JOIN pg_database AS d ON d.oid = a.datid
        WHERE a.usesysid IS NOT NULL AND (d.datname IS NULL OR d.datname = current_database())
    ),
    (SELECT max(age(s.xmin)) FROM pg_replication_slots AS s),
    0
) END
FROM pg_stat_get_dead_tuples('durable_workflow_status'::regclass) AS dead (rows)
