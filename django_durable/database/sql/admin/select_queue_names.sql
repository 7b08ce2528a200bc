-- List the names of the queues, in alphabetical order.
--   indexes    durable_queue_pkey
--   locks      nothing
--   returns    name
SELECT q.name FROM durable_queue AS q ORDER BY q.name LIMIT %(most)s
