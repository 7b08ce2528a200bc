-- The numeric limits of a queue. Each one applies if it is not null.
q.concurrency, q.worker_concurrency, q.rate_limit, q.partition_concurrency, q.partition_worker_concurrency,
    q.partition_rate_limit
