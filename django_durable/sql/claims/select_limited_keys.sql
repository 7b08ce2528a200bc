-- List up to `most` keys that have a limit.
--   rides on   nothing: it reads the first rows of the table
--   locks      nothing
--   returns    the keys; if there are fewer than `most`, the list is complete
SELECT l.key FROM durable_limit AS l LIMIT %(most)s
