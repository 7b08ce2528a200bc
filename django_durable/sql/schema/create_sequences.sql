-- Create the sequences of queue positions, arrivals and claim numbers. CACHE 1 keeps values in the order of the calls.
-- If a long transaction locks a table, the migration fails after 5 seconds instead of blocking all other queries.
--   rides on   nothing
--   locks      nothing
--   returns    nothing
SET LOCAL lock_timeout = '5s';
CREATE SEQUENCE durable_line_seq AS bigint CACHE 1;
CREATE SEQUENCE durable_arrival_seq AS bigint CACHE 1;
CREATE SEQUENCE durable_claim_seq AS bigint CACHE 1
