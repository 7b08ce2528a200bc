"""The package's access to PostgreSQL: statements, transactions, errors and outages."""
