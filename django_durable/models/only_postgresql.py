"""Keeps the tables out of databases other than PostgreSQL, and silences their checks there."""

from __future__ import annotations


class OnPostgreSQL:
    """A base class for the Meta of every model."""

    required_db_vendor = "postgresql"
    required_db_features = (
        "supports_comments",
        "supports_covering_indexes",
        "supports_expression_indexes",
        "supports_json_field",
        "supports_partial_indexes",
        "supports_table_check_constraints",
    )
