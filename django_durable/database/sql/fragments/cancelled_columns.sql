-- The columns to set when a run is cancelled, for any reason. A worker may still be executing its body. The run then
-- stays assigned to that worker and counts toward limits until the body ends or the worker is lost.
status = 'CANCELLED', error = %(error)s, completed_at = clock_timestamp(),
    claim_seq = CASE WHEN w.executor_id IS NOT NULL THEN w.claim_seq END,
    cancelled_claim = coalesce(w.claim_token, w.cancelled_claim), claim_token = NULL,
    last_executor = coalesce(w.executor_id, w.last_executor),
    {{freed_deduplication_id}}, wake_at = NULL, wait_topic = NULL,
    -- A resume waits for this time.
    delay_until = {{start_time}},
    -- what the run was waiting for, for its page
    wait_topics = CASE
        WHEN w.status <> 'WAITING' THEN NULL
        WHEN w.wait_topic = 'any' THEN w.wait_topics
        WHEN w.wait_topic IS NOT NULL THEN ARRAY[w.wait_topic]
    END
