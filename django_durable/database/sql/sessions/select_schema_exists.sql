-- Check whether a schema exists. Like the search path, this ignores the transaction's snapshot.
--   indexes    none
--   locks      nothing
--   returns    true if it does
SELECT to_regnamespace(quote_ident(%(schema)s::text)) IS NOT NULL
