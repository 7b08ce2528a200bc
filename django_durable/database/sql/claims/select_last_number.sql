-- Read the last value of a sequence, if its values always increase and this role may read pg_locks.
--   indexes    pg_sequence
--   planner    long-lived
--   locks      nothing
--   returns    the last number; null if the sequence is cached, cycles or descends, or if a privilege is missing
SELECT CASE
    WHEN s.seqcache = 1 AND s.seqincrement > 0 AND NOT s.seqcycle
        AND has_sequence_privilege(s.seqrelid, 'USAGE, SELECT')
        AND has_table_privilege('pg_locks', 'SELECT') AND has_function_privilege('pg_lock_status()', 'EXECUTE')
    THEN coalesce(pg_sequence_last_value(s.seqrelid), 0)
END
FROM pg_sequence AS s
WHERE s.seqrelid = to_regclass(%(sequence)s::text)
