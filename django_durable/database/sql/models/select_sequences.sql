-- Find the sequences of these columns, leaving out missing tables and whatever this role may not read.
--   indexes    those of the system catalogs
--   locks      nothing
--   returns    table, column, sequence
SELECT given.table_name, given.column_name, sequence
FROM unnest(%(tables)s::text[], %(columns)s::text[]) AS given (table_name, column_name),
    pg_get_serial_sequence(to_regclass(given.table_name)::text, given.column_name) AS sequence
WHERE has_table_privilege(to_regclass(given.table_name), 'SELECT') AND has_sequence_privilege(sequence, 'USAGE, SELECT')
