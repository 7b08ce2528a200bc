-- What the outcome `ended` writes to its run.
status = ended.status, output = ended.output, error = ended.error,
    completed_at = clock_timestamp(), updated_at = clock_timestamp(),
    attempt = w.attempt + (ended.status = 'ERROR')::int, claim_seq = NULL, deduplication_id = NULL,
    {{unclaimed_columns}}
