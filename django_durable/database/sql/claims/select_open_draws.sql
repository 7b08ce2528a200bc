-- List the open transactions that drew from a sequence. nextval() locks it until its transaction ends.
-- This transaction is left out. It has taken the same lock to read the sequence, and its counts see its own claims.
--   indexes    pg_locks
--   planner    long-lived
--   locks      nothing
--   returns    virtual transaction ids
SELECT l.virtualtransaction
FROM pg_locks AS l
WHERE l.locktype = 'relation' AND l.relation = to_regclass(%(sequence)s::text) AND l.mode = 'RowExclusiveLock'
    AND l.pid IS DISTINCT FROM pg_backend_pid()
    AND l.database = (SELECT d.oid FROM pg_database AS d WHERE d.datname = current_database())
