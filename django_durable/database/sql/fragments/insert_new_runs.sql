-- Insert the rows of `given` in their order, as queued runs, or as delayed runs if they are `due` later.
-- Enqueues, schedules and forks use this. The functions durable_enqueue and durable_insert_follow_ups have copies.
INSERT INTO durable_workflow_status (
    status, seq, line, group_line, enqueued_xid, delay_until, attempt, claims, awaited, created_at, updated_at,
    id, name, queue, priority, partition_key, limit_key, deduplication_id, app_version, max_attempts, expires_at,
    timeout, deadline, input, serialization, parent_id, parent_step, forked_from, schedule_name, attributes, headers
)
SELECT
    CASE WHEN seq IS NULL THEN 'DELAYED' ELSE 'ENQUEUED' END, seq, seq, seq,
    CASE WHEN seq IS NOT NULL THEN pg_current_xact_id() END, CASE WHEN seq IS NULL THEN due END,
    0, 0, false, statement_timestamp(), statement_timestamp(),
    id, name, queue, priority, partition_key, limit_key, deduplication_id, app_version, max_attempts, expires_at,
    timeout, deadline, input, serialization, parent_id, parent_step, forked_from, schedule_name, attributes, headers
FROM (
    SELECT given.*, CASE WHEN given.due > statement_timestamp() THEN NULL ELSE nextval('durable_line_seq') END AS seq
    FROM given
) AS numbered
