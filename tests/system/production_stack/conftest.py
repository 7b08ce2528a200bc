"""Fixtures for real servers and processes. Everything they start is stopped when the test ends."""

from contextlib import ExitStack, closing

import pytest

from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import PgBouncer, Postgres, Replica


@pytest.fixture
def cleanup():
    with ExitStack() as stack:
        yield stack


@pytest.fixture
def migrated():
    """Whether `postgres` has the package's tables. A test about migrating overrides this."""
    return True


@pytest.fixture
def postgres(cleanup, migrated):
    """A new server for this test alone."""
    return cleanup.enter_context(closing(Postgres())).create(migrated=migrated)


@pytest.fixture
def replica(cleanup, postgres):
    """A streaming replica of `postgres`."""
    return cleanup.enter_context(closing(Replica())).follow(postgres)


@pytest.fixture
def start_pgbouncer(cleanup, postgres):
    """A function that starts PgBouncer in front of `postgres`. Its keywords are PgBouncer's settings."""
    return lambda **settings: cleanup.enter_context(closing(PgBouncer(postgres, **settings))).start()


@pytest.fixture
def project(postgres, tmp_path):
    """A small project on `postgres`. A test that adds an app with tables has to migrate it."""
    with closing(Project(tmp_path, postgres.url())) as project:
        yield project
