-- Mark the end of the package's statements in a query, so that their results can be told from an execute wrapper's.
--   indexes    none
--   planner    never prepared
--   locks      nothing
--   returns    a column whose name is the marker
SELECT NULL AS durable_end
