"""Claims queued runs for a worker, within the limits of their queues, partitions and limit keys."""
