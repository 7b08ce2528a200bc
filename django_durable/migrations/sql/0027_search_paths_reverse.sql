-- Undo 0027_search_paths.
ALTER FUNCTION durable_schedule_changed() RESET search_path;
ALTER FUNCTION durable_register_first_format() RESET search_path;
ALTER FUNCTION durable_check_format() RESET search_path;
ALTER FUNCTION durable_hold_new_run() RESET search_path;
ALTER FUNCTION durable_turn_after(text) RESET search_path;
ALTER FUNCTION durable_keep_undone() RESET search_path
