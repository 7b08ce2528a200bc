-- Undo 0001_sequences.
DROP SEQUENCE IF EXISTS durable_line_seq;
DROP SEQUENCE IF EXISTS durable_claim_seq
