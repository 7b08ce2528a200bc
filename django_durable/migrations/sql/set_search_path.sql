-- Make the rest of the transaction create functions in the schema that has them, and let them find their tables. The two
-- schemas differ if the tables have been moved. Each function keeps this path, whatever its caller's is.
SELECT set_config('durable.search_path', current_setting('search_path'), true);
SELECT set_config(
    'search_path', concat_ws(', ', nullif(p.pronamespace, c.relnamespace)::regnamespace, c.relnamespace::regnamespace), true
)
FROM pg_class AS c
LEFT JOIN pg_trigger AS t ON t.tgrelid = c.oid AND t.tgname = 'durable_keep_undone'
LEFT JOIN pg_proc AS p ON p.oid = t.tgfoid
WHERE c.oid = 'durable_workflow_status'::regclass
