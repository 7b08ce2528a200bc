"""A seeded simulation of whole runs: real workers on real PostgreSQL, with simulated time and threads."""
