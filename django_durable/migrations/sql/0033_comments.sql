-- Reword some column comments. AlterField would also alter the columns' types, and so rebuild their indexes.
COMMENT ON COLUMN durable_workflow_status.group_key IS 'Group used for fair ordering';
COMMENT ON COLUMN durable_workflow_status.seq IS 'Position in the queue, kept after the claim';
COMMENT ON COLUMN durable_workflow_status.attempt IS 'Number of failed attempts';
COMMENT ON COLUMN durable_workflow_status.claims IS 'Claims since the last restart';
COMMENT ON COLUMN durable_workflow_status.cancelled_claim IS 'Token of a cancelled claim whose code may still be running';
COMMENT ON COLUMN durable_workflow_status.wait_topics IS 'Topics of a wait for several things';
COMMENT ON COLUMN durable_workflow_status.awaited IS 'Whether anything waits for its outcome';
COMMENT ON COLUMN durable_step_output.key IS 'Task or key of the call, or null if its number identifies it'
