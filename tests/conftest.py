"""Shared fixtures and pytest hooks."""

import gc
import os
import signal
from collections.abc import Callable, Generator, Iterator
from contextvars import copy_context
from pathlib import Path
from typing import Any

import django
import hypothesis
import psycopg
import pytest
from django.db import connection

from django_durable.declarations.registry import workflows
from django_durable.schedules.declare import declared
from tests.stages import is_left_out, select_stage
from tests.support.crashes import DieOnce
from tests.support.plans import BIG
from tests.support.scheduling import Shares, is_short
from tests.support.sizes import IS_THOROUGH
from tests.support.time_limits import pytest_runtest_makereport, pytest_timeout_set_timer  # noqa: F401
from tests.support.warm_start import collect_less_often

MAX_PROCESSES = 4

# Property tests draw the same examples each time, unless THOROUGH is set. A busy machine doesn't fail them.
hypothesis.settings.register_profile(
    "suite",
    derandomize=not IS_THOROUGH,
    deadline=None,
    suppress_health_check=[hypothesis.HealthCheck.too_slow],
)
hypothesis.settings.load_profile("suite")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--slow", action="store_true", help="Also run the slow tests. Add -m slow to run only those."
    )


def pytest_report_header() -> str:
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        postgres = connection.execute("SHOW server_version").fetchone()
    return f"django {django.__version__}, psycopg {psycopg.__version__}, postgres {(postgres or ['?'])[0]}"


def pytest_xdist_auto_num_workers(config: pytest.Config) -> int:
    """Use one process more than there are cores, because many tests wait.

    If only files are named, use a single process. Do so on a given server too, because all processes would
    share it, and some tests look at everything that happens on theirs.
    """
    named = [Path(argument.partition("::")[0]) for argument in config.args]
    if "SERVER_MADE_FOR" not in os.environ or all(path.is_file() for path in named):
        return 0
    return min((os.cpu_count() or 1) + 1, MAX_PROCESSES)


def pytest_xdist_make_scheduler(config: pytest.Config, log: Any) -> Shares:
    return Shares(config, log)


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    return is_left_out(config, collection_path) or None  # False would overrule pytest's own exclusions.


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    select_stage(config, items)
    if "PYTEST_XDIST_WORKER" in os.environ:
        items.sort(key=lambda item: is_short(item.path))


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """Keep the garbage collector from walking the collected tests again and again, now and later."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.collect()
        gc.freeze()
        collect_less_often()
        gc.enable()


def pytest_runtest_protocol(item: pytest.Item, nextitem: pytest.Item | None) -> bool:
    """Run each test and its fixtures in a copy of the context.

    Django leaves a context variable behind for each URL resolver and for some changed settings. They would
    add up to thousands, which asgiref copies for every call.
    """
    runner = item.config.pluginmanager.get_plugin("runner")
    return copy_context().run(runner.pytest_runtest_protocol, item, nextitem)


@pytest.fixture(scope="session", autouse=True)
def _signals_as_in_a_terminal() -> None:
    """Replace an inherited SIG_IGN, as under nohup or in the background, by a handler that does nothing.

    The run survives these signals as before, but workers and child processes no longer find them ignored.
    """
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT):
        if signal.getsignal(number) == signal.SIG_IGN:
            signal.signal(number, lambda *_: None)


@pytest.fixture(scope="session", autouse=True)
def _no_inherited_options() -> None:
    """Keep the options of this run, such as its report's path, from a pytest that a test starts."""
    os.environ.pop("PYTEST_ADDOPTS", None)


@pytest.fixture(scope="session", autouse=True)
def _no_autovacuum() -> None:
    """Turn autovacuum off on the suite's own server, where it would change plans and statistics at random."""
    if "SERVER_MADE_FOR" in os.environ:
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
            server.execute("ALTER SYSTEM SET autovacuum = off")
            server.execute("SELECT pg_reload_conf()")


@pytest.fixture(autouse=True)
def _only_the_declarations_of_the_project() -> Iterator[None]:
    """Forget the workflow functions and schedules that a test declares."""
    before, schedules = {id(declaration) for declaration in workflows}, dict(declared)
    yield
    declared.clear()
    declared.update(schedules)
    for declaration in [d for d in workflows if id(d) not in before]:
        workflows.remove(declaration)


@pytest.fixture(scope="session")
def second_name() -> Iterator[str]:
    """Create a second database, for the tests of several databases in any folder."""
    name = f"second_{os.getpid()}"
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
        server.execute(f"CREATE DATABASE {name}")
    yield name
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
        server.execute(f"DROP DATABASE {name} WITH (FORCE)")


@pytest.fixture
def drain(durable_drain: Callable[..., int]) -> Callable[..., int]:
    return durable_drain


@pytest.fixture
def die_once(db: None) -> DieOnce:
    return DieOnce()


@pytest.fixture
def execute(db: None) -> Callable[..., list[tuple[Any, ...]]]:
    """Send a statement; its rows."""

    def execute(statement: str, *params: Any) -> list[tuple[Any, ...]]:
        with connection.cursor() as cursor:
            cursor.execute(statement, params)
            return cursor.fetchall() if cursor.description else []

    return execute


@pytest.fixture
def new_tables(execute: Callable[..., object]) -> None:
    """Remove the dead rows and statistics that earlier tests have left, which would change query plans."""
    execute(f"TRUNCATE {', '.join(BIG)}, durable_turn")
    execute(
        "DELETE FROM pg_statistic WHERE starelid IN (SELECT oid FROM pg_class WHERE relname ~ '^durable_')"
    )


@pytest.fixture
def _no_warnings_about_replays(caplog):
    """Check that the test's workflows are replayed with the same arguments, and with short histories."""
    yield
    events = ("other_arguments", "long_replay")
    assert not [each.getMessage() for each in caplog.get_records("call") if vars(each).get("event") in events]
