-- Unbind the sequences that alter_tables bound, so that dropping the tables does not drop them.
-- If a long transaction locks a table, the migration fails after 5 seconds instead of blocking all other queries.
--   rides on   nothing
--   locks      SHARE UPDATE EXCLUSIVE on the tables
--   returns    nothing
SET LOCAL lock_timeout = '5s';
ALTER SEQUENCE durable_line_seq OWNED BY NONE;
ALTER SEQUENCE durable_arrival_seq OWNED BY NONE;
ALTER SEQUENCE durable_claim_seq OWNED BY NONE
