"""An ordinary job, which loads a row and saves it, on this package, on other queues and in a plain loop.

In each round, each side gets one new worker process, and a copy of a database in which its jobs are waiting.
A lock holds them up until the worker has started. Time runs from the first job to the last, by the database's
clock. The loop calls the same function without a queue. The worker's output goes to a file.

Each side is compared with the loop, and the first side also with the other queues. With `--against COMMIT`,
this package's sides are compared with that commit too. See `comparison`.

With `--one-core`, `taskset` confines each worker to one core, so that its threads share that core's caches.
"""

import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from importlib.metadata import PackageNotFoundError, version
from pathlib import Path
from typing import Any, NamedTuple

import psutil
import psycopg
from django.db import connection

from tests.benchmarks.comparison import RATE, Result, alternate, compare, divide, read_cpu
from tests.benchmarks.crew import ROOT, log_file, rest
from tests.benchmarks.ordinary.sides import DURABLE, SIDES
from tests.benchmarks.report import Report
from tests.benchmarks.shapes import get_baseline
from tests.support.waiting import until

DATABASE = "ordinary"
PATIENCE = 60  # seconds in which a worker has to finish another job
START_UP = 0.3  # seconds from a worker's first job until all its threads have connected
IS_WAITING = "SELECT EXISTS (SELECT FROM pg_locks WHERE relation = 'shop_order'::regclass AND NOT granted)"
COUNT_SAVED = "SELECT count(saved_at) FROM shop_order"
SUMMARIZE = "SELECT bool_and(saves = 1), max(saved_at) - min(saved_at) FROM shop_order"


class Entry(NamedTuple):
    """One of `SIDES`, with the version of its library."""

    name: str
    version: str
    source: Path = ROOT  # searched first for imports

    @property
    def template(self) -> str:
        return f'"{self.name} in {self.source.name}"'

    def build_environment(self) -> dict[str, str]:
        server = {key: connection.settings_dict[key] for key in ("ENGINE", "HOST", "PORT", "USER")}
        return os.environ | {
            "BENCH_DATABASE": json.dumps(server | {"NAME": DATABASE}),
            "BENCH_SIDE": self.name,
            "DJANGO_SETTINGS_MODULE": "tests.benchmarks.ordinary.settings",
            "PYTHONPATH": os.pathsep.join([str(self.source), str(ROOT)]),
        }

    def install(self, jobs: int) -> None:
        """Create the database that each round copies."""
        if SIDES[self.name].computes:
            jobs = max(jobs // 5, 2)  # They take several times as long.
        with connection.cursor() as cursor:
            cursor.execute(f"CREATE DATABASE {DATABASE}")
            subprocess.check_call(_manage("enqueue_orders", str(jobs)), env=self.build_environment())
            cursor.execute(f"ALTER DATABASE {DATABASE} RENAME TO {self.template}")

    def measure(self, *, one_core: bool) -> Result:
        command = _manage(*SIDES[self.name].worker.split())
        if one_core:
            command = ["taskset", "-c", str(min(os.sched_getaffinity(0))), *command]
        with _copy_database(self.template) as database, log_file() as log:
            ((jobs,),) = database.execute("SELECT count(*) FROM shop_order")
            database.execute("BEGIN; LOCK shop_order")
            with psutil.Popen(command, env=self.build_environment(), stdout=log, stderr=log) as worker:
                try:
                    until(lambda: database.execute(IS_WAITING).fetchone()[0], PATIENCE, 0.05)
                    rest(START_UP)
                    before = read_cpu(worker)
                    database.execute("COMMIT")
                    _wait_for_jobs(database, jobs)
                    costs = divide(before, read_cpu(worker), jobs)
                finally:
                    worker.terminate()
            each_ran_once, duration = database.execute(SUMMARIZE).fetchone()
            log.seek(0)
            assert each_ran_once, f"The side {self.name!r} did not run each job exactly once."
            assert "Traceback" not in log.read(), f"The side {self.name!r} failed."
        return {RATE: (jobs - 1) / duration.total_seconds(), **costs}


def run(
    quick: bool, only: Sequence[str], rounds: int, scale: float, one_core: bool, against: Sequence[str]
) -> Report:
    if unknown := set(only) - set(SIDES):
        raise SystemExit(f"There is no side {min(unknown)!r}. Choose from {', '.join(SIDES)}.")
    report = Report("ordinary")
    loop = Entry("loop", _get_version("loop"))
    sides = [Entry(name, _get_version(name)) for name in only or SIDES if name != "loop"]
    ours = [side for side in sides if SIDES[side.name].app == DURABLE.app]
    pairs = [(side, loop) for side in sides]
    pairs += [(first, side) for first in ours[:1] for side in sides if side not in ours]
    with tempfile.TemporaryDirectory() as folder:
        for commit in against:
            get_baseline(commit, Path(folder))
            pairs += [(side, Entry(side.name, commit, Path(folder))) for side in ours]
        # A side and its earlier commit take their turns next to each other.
        names = [side.name for side in (loop, *sides)]
        everyone = sorted({side for pair in pairs for side in pair}, key=lambda side: names.index(side.name))
        for side in everyone:
            side.install(max(round((100 if quick else 1000) * scale), 2))
        results = alternate(everyone, 1 if quick else rounds, partial(Entry.measure, one_core=one_core))
    for side, other in pairs:
        labels = {"side": f"{side.name} {side.version}", "against": f"{other.name} {other.version}"}
        compare(report, results[side], results[other], **labels)
    return report


def _get_version(name: str) -> str:
    try:
        return version(SIDES[name].distribution)
    except PackageNotFoundError:
        raise SystemExit(f"The side {name!r} needs the extra `peers`: pip install -e '.[peers]'") from None


def _manage(*arguments: str) -> list[str]:
    return [sys.executable, "-P", "-m", "django", *arguments]


@contextmanager
def _copy_database(template: str) -> Iterator[psycopg.Connection[Any]]:
    parameters = connection.get_connection_params() | {"dbname": DATABASE}
    with connection.cursor() as cursor:
        cursor.execute(f"CREATE DATABASE {DATABASE} TEMPLATE {template}")
        try:
            with psycopg.connect(**parameters, autocommit=True) as database:
                yield database
        finally:
            cursor.execute(f"DROP DATABASE {DATABASE} WITH (FORCE)")


def _wait_for_jobs(database: psycopg.Connection[Any], jobs: int) -> None:
    """Wait until all jobs have run, or until the worker has stalled."""
    saved = 0
    progressed_at = time.monotonic()
    while saved < jobs and time.monotonic() - progressed_at < PATIENCE:
        time.sleep(0.1)
        (count,) = database.execute(COUNT_SAVED).fetchone()
        if count > saved:
            saved = count
            progressed_at = time.monotonic()
