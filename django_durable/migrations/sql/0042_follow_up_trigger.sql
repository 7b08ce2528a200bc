-- Triggers fire in the order of their names, and this one updates its own row. A trigger that came after it, such as
-- that of pg_repack, would see that update first, and then take the older row for the newest.
ALTER TRIGGER durable_insert_follow_ups ON durable_workflow_status RENAME TO zz_durable_insert_follow_ups;
-- Workers of 0.10.0 and earlier refuse to start without a trigger of the old name. This one never fires.
CREATE TRIGGER durable_insert_follow_ups AFTER TRUNCATE ON durable_workflow_status
WHEN (false) EXECUTE FUNCTION durable_insert_follow_ups();
-- Default privileges may withhold this. The function has only its caller's privileges.
GRANT EXECUTE ON FUNCTION durable_turn_after(text) TO PUBLIC
