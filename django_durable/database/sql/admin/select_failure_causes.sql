-- List the class names of the errors that made runs fail, in alphabetical order.
--   indexes    durable_failed_cause
--   planner    no sorts
--   locks      nothing
--   returns    class name
WITH RECURSIVE {{failure_causes}}
SELECT causes.cause FROM causes WHERE causes.cause <> '' LIMIT %(most)s
