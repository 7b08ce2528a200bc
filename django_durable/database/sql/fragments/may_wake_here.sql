-- True for the suspended runs of the queue that count toward limits and have a wake time.
-- Only durable_wake_by_rank can serve it.
w.queue = %(queue)s AND w.wake_at IS NOT NULL AND w.claim_seq IS NOT NULL AND w.rank IS NOT NULL
