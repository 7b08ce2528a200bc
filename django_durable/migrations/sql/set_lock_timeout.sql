-- Limit how long the rest of the migration waits for a lock.
SET LOCAL lock_timeout = {milliseconds}
