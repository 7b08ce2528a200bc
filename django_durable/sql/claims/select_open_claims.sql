-- List the open transactions that took a claim number. nextval() locks the sequence until its transaction ends.
--   rides on   pg_locks
--   locks      nothing
--   returns    virtual transaction ids
SELECT l.virtualtransaction
FROM pg_locks AS l
WHERE l.locktype = 'relation' AND l.relation = to_regclass('durable_claim_seq') AND l.mode = 'RowExclusiveLock'
    AND l.database = (SELECT d.oid FROM pg_database AS d WHERE d.datname = current_database())
