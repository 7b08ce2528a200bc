-- Compute the time before which runs are older than `age`, and check whether more than a batch of runs ended before it.
--   rides on   durable_settled
--   locks      nothing
--   returns    the time, and whether there are that many
SELECT cutoff, (
    SELECT true FROM durable_workflow_status AS w WHERE w.completed_at < cutoff ORDER BY w.completed_at OFFSET %(batch)s LIMIT 1
) IS NOT NULL
FROM (SELECT statement_timestamp() - make_interval(secs => extract(epoch FROM %(age)s::interval)::float8)) AS past (cutoff)
