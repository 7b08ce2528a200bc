-- Let the triggers find their tables whatever the caller's search_path is. The one of a dump is empty.
SELECT set_config('search_path', relnamespace::regnamespace::text, true)
FROM pg_class WHERE oid = 'durable_workflow_status'::regclass;
ALTER FUNCTION durable_schedule_changed() SET search_path FROM CURRENT;
ALTER FUNCTION durable_register_first_format() SET search_path FROM CURRENT;
ALTER FUNCTION durable_check_format() SET search_path FROM CURRENT;
ALTER FUNCTION durable_hold_new_run() SET search_path FROM CURRENT;
ALTER FUNCTION durable_turn_after(text) SET search_path FROM CURRENT;
ALTER FUNCTION durable_keep_undone() SET search_path FROM CURRENT
