-- The `delay_until` of a run that waits for its turn. No worker of any release finds it due. See models/queue.py.
timestamptz '9800-01-01 00:00Z'
