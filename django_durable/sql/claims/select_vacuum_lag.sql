-- Count the dead rows of the table of runs, and find how many transactions the xmin horizon is behind.
-- Every role may read the horizon of all sessions. Standbys have no database, and autovacuum, which holds nothing back,
-- has no user.
--   indexes    none
--   planner    ignores sorts, long-lived
--   locks      nothing
--   returns    the dead rows by the server's statistics, and the age of the horizon
SELECT pg_stat_get_dead_tuples('durable_workflow_status'::regclass), greatest(
    (
        SELECT max(age(a.backend_xmin))
        FROM pg_stat_get_activity(NULL) AS a
        LEFT JOIN pg_database AS d ON d.oid = a.datid
        WHERE a.usesysid IS NOT NULL AND (d.datname IS NULL OR d.datname = current_database())
    ),
    (SELECT max(age(s.xmin)) FROM pg_replication_slots AS s),
    0
)
