"""This package beside pgqueuer and DBOS, on one server: `pip install '.[peers]'` installs them.

Each measurement has a new database, and each side runs in processes of its own (`side`). A round measures
this package and then its peer, so that the ratio within a round holds on a machine whose speed changes.
"""

from __future__ import annotations

import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from importlib.util import find_spec
from statistics import median, quantiles
from typing import NamedTuple
from urllib.parse import urlsplit

import psycopg

from tests.benchmarks.crew import ROOT, rest, until
from tests.benchmarks.report import Report

ROUNDS = 3
GLANCE = 0.05
SETTLING = 3.0  # seconds after its first run until a worker counts as idle
UNFINISHED = {
    "durable": "SELECT EXISTS (SELECT FROM durable_workflow_status WHERE line IS NOT NULL)"
    " OR EXISTS (SELECT FROM durable_workflow_status WHERE claim_seq IS NOT NULL)",
    "pgqueuer": "SELECT EXISTS (SELECT FROM pgqueuer)",
    "dbos": "SELECT EXISTS (SELECT FROM dbos.workflow_status WHERE status IN ('ENQUEUED', 'PENDING'))",
}
SUCCEEDED = {
    "durable": "SELECT count(*) FROM durable_workflow_status WHERE status = 'SUCCESS'",
    "pgqueuer": "SELECT count(*) FROM pgqueuer_log WHERE status = 'successful'",
    "dbos": "SELECT count(*) FROM dbos.workflow_status WHERE status = 'SUCCESS'",
}


class Side(NamedTuple):
    """One product on a database of its own."""

    name: str
    url: str

    def start(self, *arguments: object) -> subprocess.Popen[str]:
        command = [sys.executable, "-m", f"{__name__}.side", self.name, *map(str, arguments)]
        paths = os.pathsep.join([str(ROOT), str(ROOT / "example_project")])
        environment = {**os.environ, "DATABASE_URL": self.url, "PYTHONPATH": paths}
        return subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True)

    def call(self, *arguments: object) -> str:
        with self.start(*arguments) as process:
            answer = process.stdout.read()
        assert process.returncode == 0, arguments
        return answer

    @contextmanager
    def worker(self) -> Iterator[Callable[[], float]]:
        """Run a worker; yields a function that reads the next number that one of its jobs printed."""
        with self.start("work") as process:
            try:
                yield lambda: float(process.stdout.readline())
            finally:
                process.kill()


def drain(side: Side, job: str, count: int) -> dict[str, float]:
    """Runs a second, from the first call of a job until none is left. All were queued before."""
    side.call("enqueue_many", job, count)
    with psycopg.connect(side.url, autocommit=True, prepare_threshold=None) as connection:
        connection.execute("VACUUM ANALYZE")
        connection.execute("CHECKPOINT")
        with side.worker() as printed:
            began = printed()
            until(lambda: not connection.execute(UNFINISHED[side.name]).fetchone()[0], 300, GLANCE)
            seconds = time.time() - began
        assert connection.execute(SUCCEEDED[side.name]).fetchone() == (count,)
    return {"per_s": count / seconds}


def enqueue(side: Side, how: str, count: int) -> dict[str, float]:
    return {"per_s": count / float(side.call(how, "sync", count))}


def pickup(side: Side, _: str, count: int) -> dict[str, float]:
    """Milliseconds from the call of enqueue to the call of the job, on an idle worker."""
    with side.worker() as printed:
        side.call("enqueue_many", "sync", 1)
        printed()
        rest(SETTLING)
        side.call("enqueue_apart", count)
        delays = [printed() * 1000 for _ in range(count)]
    return {"p50_ms": median(delays), "p95_ms": quantiles(delays, n=20)[-1]}


WORK = {  # the measure, its argument, our count, the peer and its count
    "drain": (drain, "sync", 20_000, "pgqueuer", 20_000),
    "drain_async": (drain, "async", 20_000, "pgqueuer", 20_000),
    "steps": (drain, "steps", 8_000, "dbos", 600),
    "steps_async": (drain, "steps_async", 8_000, "dbos", 600),
    "enqueue": (enqueue, "enqueue_each", 1_000, "pgqueuer", 1_000),
    "enqueue_many": (enqueue, "enqueue_many", 20_000, "pgqueuer", 20_000),
    "pickup": (pickup, "", 100, "pgqueuer", 100),
}


def run(quick: bool, only: Sequence[str]) -> Report:
    if missing := [name for name in ("dbos", "pgqueuer", "uvloop") if find_spec(name) is None]:
        sys.exit(f"{', '.join(missing)} must be installed: pip install '.[peers]'")
    if unknown := set(only) - set(WORK):
        sys.exit(f"there is no work {', '.join(sorted(unknown))}; choose from {', '.join(WORK)}")
    report, share = Report("peers"), 5 if quick else 1
    for work in only or WORK:
        measure, argument, count, peer, peers_count = WORK[work]
        rounds = [
            (
                measure(_installed("durable"), argument, count // share),
                measure(_installed(peer), argument, peers_count // share),
            )
            for _ in range(1 if quick else ROUNDS)
        ]
        for name in rounds[0][0]:
            unit = "runs/s" if name == "per_s" else "ms"
            add = partial(report.add, name, work=work)
            add(median(ours[name] for ours, _ in rounds), unit, of="durable")
            add(median(theirs[name] for _, theirs in rounds), unit, of=peer)
            ratio = median(ours[name] / theirs[name] for ours, theirs in rounds)
            add(ratio if name == "per_s" else 1 / ratio, "times as fast", of="ratio")
    return report


def _installed(name: str) -> Side:
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as connection:
        connection.execute("DROP DATABASE IF EXISTS side WITH (FORCE)")
        connection.execute("CREATE DATABASE side")
    side = Side(name, urlsplit(os.environ["DATABASE_URL"])._replace(path="/side").geturl())
    side.call("install")
    return side
