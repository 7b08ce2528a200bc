"""Chooses the database of a management command, and reports why one cannot be used."""

from __future__ import annotations

from argparse import ArgumentParser
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext

from django.core.exceptions import ImproperlyConfigured
from django.core.management.base import CommandError
from django.db import DEFAULT_DB_ALIAS, DatabaseError, InterfaceError, connections

from django_durable.database import routing
from django_durable.database.error_codes import OLD_TABLES, code_of
from django_durable.text import first_line


def require_postgres(alias: str) -> None:
    """Raise CommandError unless the alias exists and is a PostgreSQL database."""
    if alias not in connections:
        raise CommandError(f"DATABASES has no {alias!r}; it has {', '.join(connections)}")
    vendor = connections[alias].vendor
    if vendor != "postgresql":
        raise CommandError(f"database {alias!r} is {vendor}; the queues need PostgreSQL")


def add_database_option(*parsers: ArgumentParser, default: str = "the main one") -> None:
    for parser in parsers:
        parser.add_argument("--database", metavar="ALIAS", help=f"the database to work on ({default})")


@contextmanager
def chosen(given: str | None) -> Iterator[str]:
    """Yield the alias to work on, and turn database errors in the block into a one-line CommandError."""
    try:
        alias = given or routing.current()
        require_postgres(alias)
        with routing.DatabaseScope(alias, pinned=True) if given else nullcontext():
            yield alias
    except ImproperlyConfigured as error:
        raise CommandError(str(error)) from None
    except (DatabaseError, InterfaceError) as error:
        hint = _migrate(given or routing.current()) if code_of(error) in OLD_TABLES else ""
        raise CommandError(f"database error: {first_line(error)}{hint}") from None


def _migrate(alias: str) -> str:
    where = "" if alias == DEFAULT_DB_ALIAS else f" --database {alias}"
    return f"; run `manage.py migrate{where}`"
