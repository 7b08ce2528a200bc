-- The limits of a queue, in the field order of planner.limits.QueueLimits.
{{queue_limits}}, q.fair, q.paused_at IS NOT NULL, {{any_limits}},
    (SELECT true FROM durable_queue AS other WHERE other.name <> q.name LIMIT 1) IS NOT NULL
