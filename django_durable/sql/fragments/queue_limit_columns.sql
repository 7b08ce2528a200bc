-- The limits of a queue, in the field order of queues.limits.QueueLimits.
{{queue_counts}}, q.rate_period, q.partition_rate_period, q.fair, q.paused_at IS NOT NULL,
    EXISTS (SELECT FROM durable_limit)
