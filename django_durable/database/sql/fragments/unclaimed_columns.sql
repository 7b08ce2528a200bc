-- The columns to clear when a run leaves its worker. last_executor keeps the worker's id.
claim_token = NULL, last_executor = coalesce(w.executor_id, w.last_executor), executor_id = NULL
