-- Undo 0024_follow_up_triggers.
DROP FUNCTION durable_insert_follow_ups() CASCADE;
DROP FUNCTION durable_keep_undone() CASCADE
