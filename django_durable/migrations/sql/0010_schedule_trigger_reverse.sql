-- Undo 0010_schedule_trigger.
DROP TRIGGER IF EXISTS durable_schedule_changed ON durable_schedule;
DROP FUNCTION IF EXISTS durable_schedule_changed()
