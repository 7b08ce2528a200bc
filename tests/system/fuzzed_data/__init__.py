"""Seeded fuzzers of the readers of stored data, and of errors with circular, deep and wide values."""
