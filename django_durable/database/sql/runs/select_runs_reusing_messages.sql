-- Find the runs that a retry or a rewind would let receive a message again. See delete_history.
--   indexes    durable_step_output_pkey, durable_message_step, durable_event_pkey
--   locks      nothing
--   returns    their ids
WITH {{history_cuts}}, {{cut_messages}}
SELECT DISTINCT workflow_id FROM cut_messages WHERE NOT is_decision
