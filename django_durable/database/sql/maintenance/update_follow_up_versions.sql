-- Move follow-ups to their run's app version if it has a worker, and otherwise to the latest version (null).
-- A failure handler that has recorded steps stays on the version that recorded them. An undo can always move,
-- because it only calls the stored steps. A queued run gets a new transaction id, so that cursors find it.
--   indexes    durable_versioned_follow_ups, durable_workflow_status_pkey, durable_step_output_pkey
--   locks      SKIP LOCKED on the runs that it moves
--   returns    nothing
WITH follow_ups AS MATERIALIZED (
    SELECT w.id, w.queue, w.app_version, w.headers ->> 'preferred_version' AS preferred
    FROM durable_workflow_status AS w
    WHERE w.completed_at IS NULL AND w.headers ? 'preferred_version'
), targets AS MATERIALIZED (
    SELECT wanted.*, durable_live_version(wanted.preferred, wanted.queue) AS version
    FROM (SELECT DISTINCT follow_ups.preferred, follow_ups.queue FROM follow_ups) AS wanted
), moved AS MATERIALIZED (
    SELECT locked.id, targets.version
    FROM follow_ups
    JOIN targets USING (preferred, queue)
    CROSS JOIN LATERAL (
        SELECT w.id
        FROM durable_workflow_status AS w
        WHERE w.id = follow_ups.id AND follow_ups.app_version IS DISTINCT FROM targets.version
            AND w.status || '' IN ('DELAYED', 'ENQUEUED', 'WAITING') AND w.forked_from IS NULL
            AND (
                w.name = %(undo)s
                OR (SELECT true FROM durable_step_output AS s WHERE s.workflow_id = w.id LIMIT 1) IS NULL
            )
        FOR NO KEY UPDATE SKIP LOCKED
    ) AS locked
    LIMIT %(batch)s
)
UPDATE durable_workflow_status AS w
SET app_version = (SELECT moved.version FROM moved WHERE moved.id = w.id), updated_at = clock_timestamp(),
    enqueued_xid = CASE WHEN w.enqueued_xid IS NOT NULL THEN pg_current_xact_id() END
WHERE w.id = ANY(ARRAY(SELECT moved.id FROM moved))
