"""Gives each database session the IntervalStyle that psycopg can read, whatever the role's own is."""

from __future__ import annotations

from typing import Any

from django.db.backends.signals import connection_created

from django_durable import sql
from django_durable.database import routing

READ = "postgres"  # the only IntervalStyle that psycopg can parse


def register() -> None:
    connection_created.connect(_write_intervals_plainly, dispatch_uid="django_durable.intervals")


def _write_intervals_plainly(connection: Any, **_: object) -> None:
    """Set IntervalStyle if needed. The server reports it on connect, so the check needs no query."""
    if connection.vendor != "postgresql" or _style(connection) in (READ, None):
        return
    if connection.alias in routing.aliases():
        with connection.cursor() as cursor:
            cursor.execute(sql.load("set_interval_style"))
        if not connection.get_autocommit():
            connection.commit()  # or a rollback would undo it


def _style(connection: Any) -> str | None:
    style: str | None = connection.connection.info.parameter_status("IntervalStyle")
    return style
