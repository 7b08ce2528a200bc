-- Undo 0023_turn_triggers.
DROP FUNCTION durable_turn_after(text);
DROP FUNCTION durable_track_turn() CASCADE;
DROP FUNCTION durable_hold_new_run() CASCADE
