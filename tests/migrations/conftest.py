"""Fixtures that create empty databases and run management commands on them."""

import os
import subprocess
import sys
from collections.abc import Iterator
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from urllib.parse import urlsplit

import psycopg
import pytest
from psycopg import sql

from example_project.database import database
from tests.meta.tree import ROOT
from tests.migrations.schema_dump import read_definitions
from tests.releases.dumps import load
from tests.releases.old_code import extract
from tests.support.warm_start import WarmProcess

SERVER = os.environ["DATABASE_URL"]
OVERRIDING = """
import sys
from django.conf import settings
import tests.settings as base
given = {{name: getattr(base, name) for name in dir(base) if name.isupper()}}
settings.configure(**{{**given, **{overrides!r}}})
from django.core.management import execute_from_command_line
execute_from_command_line(sys.argv)
"""
RELEASE = """
import sys
from django.conf import settings
settings.configure(INSTALLED_APPS=["django_durable"], DATABASES={{"default": {database!r}}}, SECRET_KEY="any")
from django.core.management import execute_from_command_line
execute_from_command_line(sys.argv)
"""
TABLES = "SELECT tablename FROM pg_tables WHERE tablename ~ '^durable_'"
_numbers = count()


class Scratch:
    """One database, and `manage.py` on it."""

    def __init__(self, name: str, folder: Path) -> None:
        self.folder = folder
        self.name = name
        self.url = urlsplit(SERVER)._replace(path=f"/{name}").geturl()

    def connect(self) -> psycopg.Connection:
        return psycopg.connect(self.url, autocommit=True)

    def start(self, *command: str) -> tuple[WarmProcess, Path]:
        """Begin a management command under the tests' settings; returns it and the file of its output."""
        log = self.folder / f"{next(_numbers)}.log"
        environment = {"DATABASE_URL": self.url, "DJANGO_SETTINGS_MODULE": "tests.settings"}
        return WarmProcess(command, os.environ | environment, log), log

    def manage(self, *command: str, **overrides: object) -> str:
        """Run a management command to its end; raises AssertionError with what it said, if it failed."""
        if overrides:
            code, said = self._run_with(overrides, command)
        else:
            process, log = self.start(*command)
            code, said = process.wait(), log.read_text()
        assert code == 0, said
        return said

    def _run_with(self, overrides: dict[str, object], command: tuple[str, ...]) -> tuple[int, str]:
        done = subprocess.run(
            [sys.executable, "-c", OVERRIDING.format(overrides=overrides), *command],
            env={
                **os.environ,
                "DATABASE_URL": self.url,
                "PYTHONPATH": os.pathsep.join(filter(None, sys.path)),
            },
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        return done.returncode, done.stdout

    def start_with_release(self, release: str, *command: str) -> subprocess.Popen[str]:
        """Begin a management command with the code of a release, in a project that has only the package."""
        return subprocess.Popen(
            [sys.executable, "-c", RELEASE.format(database=database(self.url)), *command],
            cwd=extract(release, compiled=False),
            env={name: value for name, value in os.environ.items() if name != "DJANGO_SETTINGS_MODULE"},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def manage_with_release(self, release: str, *command: str) -> str:
        with self.start_with_release(release, *command) as process:
            output, _ = process.communicate()
        assert process.returncode == 0, output
        return output

    def restore(self, release: str) -> None:
        """Load the dump of a release, without the tables of the Celery adapter."""
        with self.connect() as connection:
            load(ROOT / f"tests/releases/stored-{release}.sql", connection.cursor())
            for (table,) in connection.execute(f"{TABLES} AND tablename ~ '^durable_celery_'"):
                connection.execute(f"DROP TABLE {table} CASCADE")
            connection.execute("DELETE FROM django_migrations WHERE app <> 'durable'")

    def install(self, release: str) -> None:
        """Create the empty tables of a release. Its dump does that much faster than its migrations."""
        self.restore(release)
        with self.connect() as connection:
            tables = connection.execute(f"{TABLES} AND tablename <> 'durable_queue'")
            connection.execute(f"TRUNCATE {', '.join(name for (name,) in tables)}")
            connection.execute("DELETE FROM durable_queue WHERE name <> 'default'")

    def read_history(self) -> list[str]:
        with self.connect() as connection:
            rows = connection.execute("SELECT name FROM django_migrations WHERE app = 'durable'")
            return sorted(name for (name,) in rows)

    def read_schema(self) -> list[str]:
        with self.connect() as connection:
            return read_definitions(connection)

    def tables(self) -> set[str]:
        with self.connect() as connection:
            rows = connection.execute(
                "SELECT relname FROM pg_class WHERE relkind IN ('r', 'S') AND relname ~ '^durable_'"
            )
            return {name for (name,) in rows}


def _administer(statement: str, *names: str) -> None:
    with psycopg.connect(SERVER, autocommit=True) as connection:
        connection.execute(sql.SQL(statement).format(*map(sql.Identifier, names)))


@pytest.fixture
def empty() -> Iterator[Scratch]:
    """A database without a table."""
    yield from _database("CREATE DATABASE {}")


@pytest.fixture
def another() -> Iterator[Scratch]:
    """A second database without a table."""
    yield from _database("CREATE DATABASE {}")


@pytest.fixture
def unsquashed(empty: Scratch) -> Scratch:
    """A database of the first release, which can't use the squashed migration."""
    empty.install("0.1.0")
    return empty


@pytest.fixture(scope="session")
def template() -> Iterator[str]:
    for scratch in _database("CREATE DATABASE {}"):
        scratch.manage("migrate", "--verbosity=0")
        yield scratch.name


@pytest.fixture
def migrated(template: str) -> Iterator[Scratch]:
    """A database with all tables, as migrate leaves it."""
    yield from _database("CREATE DATABASE {} TEMPLATE {}", template)


def _database(statement: str, *more: str) -> Iterator[Scratch]:
    name = f"scratch_{os.getpid()}_{next(_numbers)}"
    _administer(statement, name, *more)
    with TemporaryDirectory() as folder:
        yield Scratch(name, Path(folder))
    _administer("DROP DATABASE {} WITH (FORCE)", name)
