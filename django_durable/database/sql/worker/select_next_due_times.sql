-- Read the seconds until each kind of timer is next due; negative if it is overdue.
--   indexes    durable_due, durable_deadline, durable_new_timeouts, durable_expiry, the first entry of each;
--              durable_wake_into_line; durable_schedule_next; durable_turn_changed
--   planner    no sorts, long-lived
--   locks      nothing
--   returns    seconds to the next delayed run, deadline, expiry, wake that requeues a run, and schedule; null if none
--              is due by the horizon. Then the first change of turns, and with a horizon the last number drawn for one
SELECT
    (SELECT extract(epoch FROM w.delay_until - statement_timestamp())::float8
     FROM durable_workflow_status AS w
     WHERE w.status = 'DELAYED' AND w.executor_id IS NULL
         AND w.delay_until BETWEEN {{cursor_time promotion}} AND {{horizon}}
     ORDER BY w.delay_until
     LIMIT 1),
    extract(epoch FROM least(
        (SELECT w.deadline
         FROM durable_workflow_status AS w
         WHERE w.deadline BETWEEN {{cursor_time deadline}} AND {{horizon}}
             AND w.status IN ('DELAYED', 'ENQUEUED', 'PENDING', 'WAITING')
         ORDER BY w.deadline
         LIMIT 1),
        (SELECT w.deadline
         FROM durable_workflow_status AS w
         WHERE w.deadline >= {{cursor_time deadline}} AND {{has_new_timeout}}
         ORDER BY w.deadline
         LIMIT 1)
    ) - statement_timestamp())::float8,
    (SELECT extract(epoch FROM w.expires_at - statement_timestamp())::float8
     FROM durable_workflow_status AS w
     WHERE w.expires_at BETWEEN {{cursor_time expiry}} AND {{horizon}} AND w.status IN ('DELAYED', 'ENQUEUED')
     ORDER BY w.expires_at
     LIMIT 1),
    (SELECT extract(epoch FROM min(first.wake_at) - statement_timestamp())::float8
     FROM durable_queue AS q
     CROSS JOIN LATERAL (
         SELECT w.wake_at
         FROM durable_workflow_status AS w
         WHERE w.queue = q.name AND w.status = 'WAITING' AND w.claim_seq IS NULL
             AND w.wake_at BETWEEN {{cursor_time waking}} AND {{horizon}}
         ORDER BY w.wake_at
         LIMIT 1
     ) AS first),
    least(
        -- A new or changed schedule has been due since that change.
        (SELECT least(extract(epoch FROM s.starts_after - statement_timestamp())::float8, 0)
         FROM durable_schedule AS s
         WHERE s.next_at IS NULL AND s.starts_after >= {{cursor_time schedule}} AND {{schedule_is_ours}}
         ORDER BY s.next_at NULLS FIRST, s.starts_after
         LIMIT 1),
        (SELECT extract(epoch FROM s.next_at - statement_timestamp())::float8
         FROM durable_schedule AS s
         WHERE s.next_at BETWEEN {{cursor_time schedule}} AND {{horizon}} AND {{schedule_is_ours}}
         ORDER BY s.next_at NULLS FIRST
         LIMIT 1)
    ),
    (SELECT t.change_seq FROM durable_turn AS t WHERE t.change_seq >= %(first_change)s ORDER BY t.change_seq LIMIT 1),
    CASE WHEN %(horizon)s::float8 IS NOT NULL THEN pg_sequence_last_value('durable_line_seq') END
