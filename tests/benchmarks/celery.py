"""The same Celery tasks on `celery worker` with Redis and on `run_queues`. It needs Linux and redis-server.

For each load, both sides get a new database and a new worker. After a warm-up, they take turns; see
`comparison`. With `--against COMMIT`, the other side is the adapter of that commit.
"""

import json
import os
import select
import shutil
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path

from django.db import connection

from tests.benchmarks.comparison import Result, alternate, compare
from tests.benchmarks.distance import delayed_port
from tests.benchmarks.report import Report
from tests.benchmarks.shapes import ROOT, get_baseline

LOADS = (
    "query",  # one ORM query
    "threads",  # the same, in the pool of threads
    "native",  # the same, but on our side as a Django task on a worker with its default options
    "native-2",  # that worker with two processes
    "limit",  # one query, with a time limit for all tasks
    "mail",  # a query, a template and a mail, with that limit
    "cpu",  # about 10 ms of Python
    "results",  # a query, and a stored result
    "chain",  # chains of five
    "chord",  # chords of twenty members and a body
    "delay",  # delay() from one thread
    "get",  # delay().get() on an idle worker
)
ROUND = 1.5  # seconds, including those in which its tasks are sent
COUNT_CONNECTIONS = """
SELECT count(*) FROM pg_stat_activity
WHERE datname = %s AND backend_type = 'client backend' AND application_name <> 'client'
"""


def run(quick: bool, only: Sequence[str], round_trip: float, rounds: int, against: Sequence[str]) -> Report:
    if unknown := set(only) - set(LOADS):
        raise SystemExit(f"There is no load {min(unknown)!r}. Choose from {', '.join(LOADS)}.")
    report = Report("celery")
    (other,) = against or ["celery"]
    for load in only or LOADS:
        results = _measure(load, other, 1 if quick else rounds, 0.3 if quick else ROUND, round_trip)
        compare(report, *results, load=load, against=other)
    return report


def _measure(load: str, other: str, rounds: int, seconds: float, round_trip: float) -> list[list[Result]]:
    with ExitStack() as stack:
        sides = [Side(stack, load, "adapter")]
        if other == "celery":
            port = stack.enter_context(_running_redis())
            if round_trip:  # Redis is as far away as PostgreSQL.
                port = stack.enter_context(delayed_port("127.0.0.1", port, round_trip))
            sides.append(Side(stack, load, "redis", redis=f"redis://127.0.0.1:{port}"))
        else:
            folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            get_baseline(other, folder)
            sides.append(Side(stack, load, "baseline", source=folder))
        run_round = partial(Side.run_round, seconds=seconds)
        alternate(sides, 1, run_round)  # the warm-up
        results = alternate(sides, rounds, run_round)
        for side in sides:
            side.finish()
    return list(results.values())


class Side:
    """A client process with its own database and worker. It uses the adapter unless `redis` is a URL."""

    def __init__(self, stack: ExitStack, load: str, label: str, redis: str = "", source: Path = ROOT) -> None:
        self.name = f"{load}_on_{label}".replace("-", "_")
        self.cursor = stack.enter_context(connection.cursor())
        template = connection.settings_dict["NAME"] if source == ROOT else "template1"
        self.cursor.execute(f"CREATE DATABASE {self.name} TEMPLATE {template}")
        stack.callback(self.cursor.execute, f"DROP DATABASE {self.name} WITH (FORCE)")
        database = {key: connection.settings_dict[key] for key in ("ENGINE", "HOST", "PORT", "USER")}
        # Celery prefers variables such as CELERY_BROKER_URL to its settings.
        environment = {name: value for name, value in os.environ.items() if not name.startswith("CELERY_")}
        environment |= {
            "BENCH_DATABASE": json.dumps(database | {"NAME": self.name}),
            "BENCH_FOLDER": stack.enter_context(tempfile.TemporaryDirectory()),
            "BENCH_LOAD": load,
            "BENCH_REDIS": redis,
            "DJANGO_SETTINGS_MODULE": "tests.benchmarks.celery_project",
            "PGAPPNAME": "client",
            "PYTHONPATH": str(ROOT),
        }
        command = [sys.executable, "-m", "tests.benchmarks.celery_client"]
        self.client = stack.enter_context(
            subprocess.Popen(
                command, cwd=source, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
            )
        )

    def run_round(self, seconds: float) -> Result:
        """Have the client run a round, and count the worker's connections ten times a second meanwhile."""
        print(seconds, file=self.client.stdin, flush=True)
        connections, has_answered = 0, False
        while not has_answered:
            has_answered = any(select.select([self.client.stdout], [], [], 0.1))
            self.cursor.execute(COUNT_CONNECTIONS, [self.name])
            connections = max(connections, self.cursor.fetchone()[0])
        if not (answer := self.client.stdout.readline()):
            raise SystemExit(f"A round of {self.name} failed.")
        return json.loads(answer) | {"connections": connections}

    def finish(self) -> None:
        self.client.communicate()
        if self.client.returncode:
            raise SystemExit(f"The final check of {self.name} failed.")


@contextmanager
def _running_redis() -> Iterator[int]:
    """Start a Redis that never writes to the disk, and yield its port."""
    if shutil.which("redis-server") is None:
        raise SystemExit("This benchmark needs redis-server, and the extra `peers`.")
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    command = ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            if not any("Ready to accept" in line for line in server.stdout or ()):
                raise SystemExit("redis-server did not start.")
            yield port
        finally:
            server.terminate()
