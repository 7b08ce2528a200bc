"""PostgreSQL's crash recovery, which can lose claims, is detected even if the postmaster survives."""

import os
import signal
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import psycopg
import pytest

from django_durable.database import sql
from example_project.devdb import Server
from tests.support.waiting import until

pytestmark = pytest.mark.slow


@pytest.fixture
def server() -> Iterator[Server]:
    with TemporaryDirectory(prefix="crash-") as folder:
        os.chmod(folder, 0o711)  # as root, the server's account has to pass
        server = Server(Path(folder))
        server.start("postgres", {"fsync": "off"})
        yield server
        server.stop()


def ask(server: Server, statement: str) -> tuple[Any, ...] | None:
    """The one row, or None while the server recovers."""
    try:
        with psycopg.connect(server.url("postgres")) as connection:
            return connection.execute(statement).fetchone()
    except psycopg.OperationalError:
        return None


def test_a_postgres_crash_is_detected_even_if_the_postmaster_survives(server):
    moment = f"SELECT since FROM ({sql.load('select_snapshot')}) AS s (snapshot, since)"
    started = "SELECT pg_postmaster_start_time()"
    before, postmaster = ask(server, moment), ask(server, started)
    assert ask(server, moment) == before
    (pid,) = ask(server, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'")
    os.kill(pid, signal.SIGKILL)
    until(lambda: ask(server, moment) not in (None, before))
    assert ask(server, started) == postmaster
