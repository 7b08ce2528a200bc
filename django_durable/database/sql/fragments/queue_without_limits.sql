-- True if the queue is not paused, is not fair, and has no limits of its own.
q.name = %(queue)s AND q.paused_at IS NULL AND NOT q.fair AND num_nonnulls({{queue_counts}}) = 0
