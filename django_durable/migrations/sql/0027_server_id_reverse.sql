-- Undo 0027_server_id.
DROP FUNCTION durable_server_id()
