-- Unbind the sequences that 0001_table_options bound, so that dropping the tables does not drop them.
ALTER SEQUENCE durable_line_seq OWNED BY NONE;
ALTER SEQUENCE durable_claim_seq OWNED BY NONE
