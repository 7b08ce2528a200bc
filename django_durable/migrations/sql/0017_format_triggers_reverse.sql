-- Undo 0017_format_triggers.
DROP FUNCTION durable_check_format() CASCADE;
DROP FUNCTION durable_register_first_format() CASCADE
