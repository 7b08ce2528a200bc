-- Undo 0033_comments. A literal semicolon would end the statement.
COMMENT ON COLUMN durable_workflow_status.group_key IS 'What fairness is fair between';
COMMENT ON COLUMN durable_workflow_status.seq IS 'Place in line, kept for life';
COMMENT ON COLUMN durable_workflow_status.attempt IS 'Failed runs of the body';
COMMENT ON COLUMN durable_workflow_status.claims IS 'Dispatches since the last reset';
COMMENT ON COLUMN durable_workflow_status.cancelled_claim IS 'Cancelled under a body that may still work, on `executor`';
COMMENT ON COLUMN durable_workflow_status.wait_topics IS 'What ends a wait for several things';
COMMENT ON COLUMN durable_workflow_status.awaited IS 'Somebody waits for the outcome';
COMMENT ON COLUMN durable_step_output.key IS E'Which task called, or the key given\x3b null: the number tells'
