-- Undo set_search_path.
SELECT set_config('search_path', current_setting('durable.search_path'), true)
