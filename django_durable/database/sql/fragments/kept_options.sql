-- Join run `w` with `kept`, the options that it keeps if it is restarted, and that a copy gets. A deadline or an
-- expiry is lifted only if it has cancelled the run, which is then `was_late`.
CROSS JOIN LATERAL (
    SELECT
        CASE WHEN (asked.deadline <= asked.cancelled_at) IS NOT TRUE THEN asked.deadline END AS deadline,
        CASE WHEN (asked.expires_at <= asked.cancelled_at) IS NOT TRUE THEN asked.expires_at END AS expires_at,
        (least(asked.deadline, asked.expires_at) <= asked.cancelled_at) IS TRUE AS was_late,
        CASE WHEN asked.deadline <= asked.cancelled_at THEN w.headers - 'deadline' ELSE w.headers END - 'begun' AS headers,
        -- A copy doesn't wait for the original's next attempt.
        CASE WHEN w.attempt = 0 THEN {{start_time}} END AS start,
        -- A run that follows or replaces takes a turn instead, and a debounced one has no duplicates once it is due.
        -- An earlier release has stored only the hash of a unique call.
        CASE WHEN starts_with(w.headers ->> 'turn', 'deduplication ') IS NOT TRUE AND NOT w.headers ? 'bounces'
            THEN coalesce(w.deduplication_id, w.former_deduplication_id, w.headers ->> 'unique_call')
        END AS deduplication_id
    FROM (
        SELECT
            -- A timeout overwrites the caller's deadline in the column. Before 0.13.0, so did that of the parent.
            CASE WHEN w.timeout IS NULL AND w.parent_id IS NULL THEN w.deadline ELSE (w.headers ->> 'deadline')::timestamptz END,
            -- A run that has started has met its expiry.
            CASE WHEN w.started_at IS NULL THEN w.expires_at END,
            CASE WHEN w.status = 'CANCELLED' THEN w.completed_at END
    ) AS asked (deadline, expires_at, cancelled_at)
) AS kept
