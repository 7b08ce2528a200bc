-- List up to `most` keys that have a limit or a hold.
--   indexes    none: it reads the first rows of the tables
--   planner    ignores sorts, long-lived
--   locks      nothing
--   returns    the keys; if there are fewer than `most`, the list is complete
SELECT l.key FROM durable_limit AS l UNION ALL SELECT h.key FROM durable_limit_hold AS h LIMIT %(most)s
