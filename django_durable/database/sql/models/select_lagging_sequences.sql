-- Find the sequences that have not yet drawn the highest number in their rows.
--   indexes    none
--   locks      the sequences, as nextval() does
--   returns    sequence, highest number
SELECT given.sequence, given.highest
FROM unnest(%(sequences)s::text[], %(highest)s::bigint[]) AS given (sequence, highest)
WHERE coalesce(pg_sequence_last_value(given.sequence::regclass), 0) < given.highest
