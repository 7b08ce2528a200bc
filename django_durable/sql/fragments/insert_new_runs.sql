-- Insert the rows of `given` in their order, each with its id, input, keys, schedule, headers and start time.
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, seq, line, group_line, enqueued_xid,
    partition_key, limit_key, deduplication_id, app_version, attempt, max_attempts, claims,
    created_at, updated_at, delay_until, expires_at, timeout, deadline,
    input, serialization, parent_id, parent_step, schedule_name, attributes, headers, awaited
)
SELECT
    placed.id, %(name)s, CASE WHEN placed.place IS NULL THEN 'DELAYED' ELSE 'ENQUEUED' END, %(queue)s, %(priority)s,
    placed.place, placed.place, placed.place, CASE WHEN placed.place IS NOT NULL THEN pg_current_xact_id() END,
    placed.partition_key, placed.limit_key, %(deduplication_id)s, %(app_version)s, 0, %(max_attempts)s, 0,
    statement_timestamp(), statement_timestamp(), CASE WHEN placed.place IS NULL THEN placed.due END,
    coalesce(%(expires_at)s::timestamptz, statement_timestamp() + %(expires_in)s::interval),
    %(timeout)s::interval, %(deadline)s::timestamptz,
    placed.input, %(serialization)s, %(parent)s, %(parent_step)s, placed.schedule,
    %(attributes)s::jsonb, placed.headers, false
FROM (
    SELECT given.*, CASE WHEN given.due > statement_timestamp() THEN NULL ELSE nextval('durable_line_seq') END AS place
    FROM given
) AS placed
