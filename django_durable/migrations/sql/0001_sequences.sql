-- Create the sequences of queue positions and claim numbers. CACHE 1 keeps values in the order of the calls.
CREATE SEQUENCE durable_line_seq AS bigint CACHE 1;
CREATE SEQUENCE durable_claim_seq AS bigint CACHE 1
