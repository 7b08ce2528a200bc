-- The columns to clear when the body of a cancelled run has ended.
claim_seq = NULL, cancelled_claim = NULL, executor_id = NULL, updated_at = clock_timestamp()
