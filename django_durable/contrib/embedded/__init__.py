"""A database backend that runs a private PostgreSQL server, for development and tests."""
