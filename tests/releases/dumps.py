"""Restore the dumps of released versions into databases of their own."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from pathlib import Path
from typing import Any

import psycopg
import pytest
from django.db import connection
from packaging.version import Version
from psycopg import sql

DUMPS = sorted(  # oldest first, because tests select releases by their position
    Path(__file__).parent.glob("stored-*.sql"), key=lambda path: Version(path.stem.removeprefix("stored-"))
)
NEW_SERVER = (
    "UPDATE durable_workflow_status SET enqueued_xid = pg_current_xact_id() WHERE enqueued_xid IS NOT NULL"
)
_numbers = count()


def choose_dumps(oldest: str, newest: str | None = None) -> list[object]:
    """Return the dumps from `oldest` to `newest` as parameters. All but the latest take turns."""
    releases = [dump.stem.removeprefix("stored-") for dump in DUMPS]
    dumps = DUMPS[releases.index(oldest) : releases.index(newest or releases[-1]) + 1]
    return [
        pytest.param(dump, id=dump.stem, marks=[] if dump == DUMPS[-1] else pytest.mark.rotating(dump.stem))
        for dump in dumps
    ]


def _administer(statement: str, *names: str) -> None:
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
        server.execute(sql.SQL(statement).format(*map(sql.Identifier, names)))


@contextmanager
def new_database(template: str = "template1") -> Iterator[str]:
    """Use a new database instead of the tests' own, and yield its name."""
    name, own = f"released_{os.getpid()}_{next(_numbers)}", connection.settings_dict["NAME"]
    connection.close()
    _administer("CREATE DATABASE {} TEMPLATE {} STRATEGY FILE_COPY", name, template)
    connection.settings_dict["NAME"] = name
    try:
        yield name
    finally:
        connection.close()
        connection.settings_dict["NAME"] = own
        _administer("DROP DATABASE {} WITH (FORCE)", name)


def load(dump: Path, cursor: Any) -> None:
    cursor.execute(dump.read_text())
    cursor.execute(f"SET search_path TO public; {NEW_SERVER}")
    cursor.execute("DELETE FROM django_migrations WHERE app NOT LIKE 'durable%'")


@contextmanager
def restored(dump: Path) -> Iterator[str]:
    """Use a new database with the contents of a dump. It has not been migrated yet."""
    with new_database() as name:
        with connection.cursor() as cursor:
            load(dump, cursor)
        yield name
