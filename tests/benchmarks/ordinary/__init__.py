"""An ordinary job, which loads a row and saves it, on this package, on other queues and in a plain loop.

In each round, each side gets a new database and one worker process. The jobs are enqueued one by one before
the worker starts. Time runs from the first job to the last, by the database's clock. The loop calls the same
function without a queue, and its "enqueue" is an ORM insert. The worker's output goes to a file.

With `--one-core`, `taskset` confines each worker to one core, so that its threads share that core's caches.

Rates are medians. A ratio is the median of the side's rate divided by the loop's in the same round.
"""

import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from importlib.metadata import PackageNotFoundError, version
from statistics import median
from typing import Any

import psycopg
from django.db import connection

from tests.benchmarks.ordinary.sides import SIDES
from tests.benchmarks.report import Report

DATABASE = "ordinary"
PATIENCE = 60  # seconds in which a worker has to finish another job
COUNT_SAVED = "SELECT count(saved_at) FROM shop_order"
SUMMARIZE = "SELECT bool_and(saves = 1), max(saved_at) - min(saved_at) FROM shop_order"


def run(quick: bool, only: Sequence[str], rounds: int, scale: float, one_core: bool = False) -> Report:
    if unknown := set(only) - set(SIDES):
        raise SystemExit(f"There is no side {min(unknown)!r}. Choose from {', '.join(SIDES)}.")
    versions = {name: _get_version(name) for name in ["loop", *(only or SIDES)]}
    jobs = max(round((100 if quick else 2000) * scale), 2)
    report = Report("ordinary")
    results = [
        {name: _measure(name, jobs, one_core) for name in versions} for _ in range(1 if quick else rounds)
    ]
    for measure in ("jobs", "enqueues"):
        for name in versions:
            report.add(
                measure,
                round(median(result[name][measure] for result in results)),
                "per second",
                side=name,
                version=versions[name],
                worker=SIDES[name].worker,
                threads=SIDES[name].threads,
                ratio=round(median(result[name][measure] / result["loop"][measure] for result in results), 2),
            )
    return report


def _get_version(name: str) -> str:
    try:
        return version(SIDES[name].distribution)
    except PackageNotFoundError:
        raise SystemExit(f"The side {name!r} needs the extra `peers`: pip install -e '.[peers]'") from None


def _measure(name: str, jobs: int, one_core: bool) -> dict[str, float]:
    """Run one round of one side, and return its jobs and its enqueues per second."""
    if SIDES[name].computes:
        jobs = max(jobs // 5, 2)  # They take several times as long.
    server = {key: connection.settings_dict[key] for key in ("ENGINE", "HOST", "PORT", "USER")}
    environment = os.environ | {
        "BENCH_DATABASE": json.dumps(server | {"NAME": DATABASE}),
        "BENCH_SIDE": name,
        "DJANGO_SETTINGS_MODULE": "tests.benchmarks.ordinary.settings",
    }
    manage = [sys.executable, "-m", "django"]
    with _new_database() as database, tempfile.TemporaryFile("w+") as log:
        enqueues = float(subprocess.check_output([*manage, "enqueue_orders", str(jobs)], env=environment))
        database.execute("VACUUM ANALYZE")
        command = [*manage, *SIDES[name].worker.split()]
        if one_core:
            command = ["taskset", "-c", str(min(os.sched_getaffinity(0))), *command]
        with subprocess.Popen(command, env=environment, stdout=log, stderr=log) as worker:
            try:
                _wait_for_jobs(database, worker, jobs)
            finally:
                worker.terminate()
        each_ran_once, duration = database.execute(SUMMARIZE).fetchone()
        log.seek(0)
        output = log.read()
    if not each_ran_once or "Traceback" in output:
        raise SystemExit(f"{output[-5000:]}\nThe side {name!r} failed, or did not run each job exactly once.")
    return {"jobs": (jobs - 1) / duration.total_seconds(), "enqueues": enqueues}


@contextmanager
def _new_database() -> Iterator[psycopg.Connection[Any]]:
    parameters = connection.get_connection_params() | {"dbname": DATABASE}
    with connection.cursor() as cursor:
        cursor.execute(f"CREATE DATABASE {DATABASE}")
        try:
            with psycopg.connect(**parameters, autocommit=True) as database:
                yield database
        finally:
            cursor.execute(f"DROP DATABASE {DATABASE} WITH (FORCE)")


def _wait_for_jobs(database: psycopg.Connection[Any], worker: subprocess.Popen[bytes], jobs: int) -> None:
    """Wait until all jobs have run, or until the worker has exited or stalled."""
    saved = 0
    progressed_at = time.monotonic()
    while saved < jobs and worker.poll() is None and time.monotonic() - progressed_at < PATIENCE:
        time.sleep(0.5)
        (count,) = database.execute(COUNT_SAVED).fetchone()
        if count > saved:
            saved = count
            progressed_at = time.monotonic()
