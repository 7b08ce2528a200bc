"""Runs the example project's commands in subprocesses, as a new user would."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
import uuid
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlsplit

import psycopg
import pytest
from psycopg import sql

from tests.support.sizes import IS_THOROUGH, size

MANAGE = Path(__file__).parents[2] / "example_project" / "manage.py"
PROCESS = re.compile(r"\(process (\d+)\)")
STOPS = [(signal.SIGINT, 130), (signal.SIGTERM, 143)]


class Shop(NamedTuple):
    """A shop with tables and files of its own."""

    url: str
    files: Path

    def environ(self, changes: Mapping[str, str]) -> dict[str, str]:
        foreign = ("DJANGO_", "DURABLE_", "SHOP_")
        kept = {key: value for key, value in os.environ.items() if not key.startswith(foreign)}
        return {**kept, "DATABASE_URL": self.url, "SHOP_FILES": str(self.files), **changes}

    def start(self, *command: str, **changes: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [sys.executable, MANAGE, *command],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            env=self.environ(changes),
        )

    def run(self, *command: str, **changes: str) -> tuple[int, str]:
        process = self.start(*command, **changes)
        output, _ = process.communicate()
        return process.returncode, output

    def count(self, table: str) -> int:
        with psycopg.connect(self.url) as connection:
            query = sql.SQL("SELECT FROM {}").format(sql.Identifier(table))
            return connection.execute(query).rowcount


@pytest.fixture
def shop(tmp_path: Path) -> Iterator[Shop]:
    given, name = os.environ["DATABASE_URL"], f"windsock_{uuid.uuid4().hex[:12]}"
    with psycopg.connect(given, autocommit=True) as connection:
        connection.execute(f"CREATE DATABASE {name}")
        yield Shop(urlsplit(given)._replace(path=f"/{name}").geturl(), tmp_path)
        connection.execute(f"DROP DATABASE {name} WITH (FORCE)")


def assert_nobody_left(output: str) -> None:
    processes = [int(number) for number in PROCESS.findall(output)]
    assert processes
    for number in processes:
        with pytest.raises(ProcessLookupError):
            os.killpg(number, 0)


def test_the_example_settings_pass_system_checks_without_a_server(shop: Shop) -> None:
    assert shop.run("check", "--fail-level", "WARNING", DATABASE_URL="", DEVDB_BIN="/nowhere") == (
        0,
        "System check identified no issues (0 silenced).\n",
    )


def test_the_example_migrations_match_the_models(shop: Shop) -> None:
    code, output = shop.run("makemigrations", "--check", "--dry-run")
    assert (code, output) == (0, "No changes detected\n")


def test_the_tests_of_the_example_project_pass(shop: Shop) -> None:
    code, output = shop.run("test", "shop")
    assert code == 0, output
    assert re.search(r"Ran [1-9]\d* tests", output)
    assert "skipped=" not in output  # No report of pytest would show such a skip.


def test_the_demo_loses_and_duplicates_no_work(shop: Shop) -> None:
    code, output = shop.run("demo", "--quick")
    assert code == 0, output
    assert re.search(r"kill -9 worker [AB] \(process \d+\)\n +[1-9]\d* workflows were running in it", output)
    assert "ok    orders    60 of 60 done" in output
    assert "ok    rows      6,000 of 6,000 imported once" in output
    assert "just made; for development only" in output
    assert "runserver" in output
    assert "ok    support" in output
    assert_nobody_left(output)


@pytest.mark.skipif(not IS_THOROUGH, reason="two whole demos: run with THOROUGH=1")
def test_running_the_demo_again_keeps_the_data_from_the_first_time(shop: Shop) -> None:
    shop.run("demo", "--quick")
    again, output = shop.run("demo", "--quick")
    assert again == 0, output
    assert "user admin, as you left it" in output
    assert shop.count("shop_order") == 120
    assert shop.count("shop_importedrow") == 12_000


def test_the_demo_fails_with_a_message_if_work_is_left_unfinished(shop: Shop) -> None:
    code, output = shop.run("demo", "--orders", "40", "--rows", "2000", "--patience", "0.2")
    assert code == 1
    assert "gave up after 0.2 s" in output
    assert re.search(r"WRONG orders +\d+ of 40 done", output)
    assert "something was lost, doubled or left undone" in output
    assert_nobody_left(output)


@pytest.mark.parametrize(("number", "code"), size(STOPS[:1], thorough=STOPS))
def test_a_demo_that_is_stopped_stops_its_workers(shop: Shop, number: signal.Signals, code: int) -> None:
    demo = shop.start("demo", "--quick")
    assert demo.stdout is not None
    seen = ""
    while " work " not in seen:
        line = demo.stdout.readline()
        assert line, seen
        seen += line
    demo.send_signal(number)
    rest, _ = demo.communicate()
    assert demo.returncode == code, seen + rest
    assert_nobody_left(seen)


@pytest.mark.skipif(not IS_THOROUGH, reason="starts a demo for each case: run with THOROUGH=1")
@pytest.mark.parametrize("lines", [1, 8])
def test_the_demo_exits_silently_when_its_output_pipe_is_closed(shop: Shop, lines: int) -> None:
    complaints = shop.files / "complaints"
    with complaints.open("wb") as stderr:
        demo = subprocess.Popen(
            [sys.executable, MANAGE, "demo", "--quick"],
            stdout=subprocess.PIPE,
            stderr=stderr,
            text=True,
            env=shop.environ({}),
        )
    assert demo.stdout is not None
    seen = "".join(demo.stdout.readline() for _ in range(lines))
    demo.stdout.close()
    assert demo.wait() == 141
    assert complaints.read_text() == ""
    if lines > 1:
        assert_nobody_left(seen)
