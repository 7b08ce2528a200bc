-- Read whether an index is valid. A concurrent build that was interrupted leaves an invalid one.
--   indexes    none; the catalog of indexes
--   locks      nothing
--   returns    whether it is valid; no row if the table has no such index
SELECT i.indisvalid
FROM pg_index AS i
JOIN pg_class AS c ON c.oid = i.indexrelid
WHERE i.indrelid = to_regclass(%(table)s::text) AND c.relname = %(index)s::text
