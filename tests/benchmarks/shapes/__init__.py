"""Typical loads on a worker with its default options, compared with earlier commits, DBOS and pgqueuer.

Each measurement gets a new process (`side`) and a new copy of an empty database, all on one server. This
checkout and the baselines take turns; see `comparison`.
"""

import compileall
import io
import json
import os
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Sequence
from functools import partial
from importlib.util import find_spec
from pathlib import Path
from typing import NamedTuple

from tests.benchmarks import server
from tests.benchmarks.comparison import Result, alternate, compare
from tests.benchmarks.crew import ROOT, log_file
from tests.benchmarks.report import Report
from tests.benchmarks.shapes.measures import execute

# The size of each load for each product that has it. A measurement should last a second or two.
LOADS = {
    "child": {"durable": 300, "dbos": 300},
    "ping-pong": {"durable": 200, "dbos": 200},
    "fan-out": {"durable": 2_000, "dbos": 500},
    "plain": {"durable": 20_000, "pgqueuer": 20_000},
    "plain-async": {"durable": 20_000, "pgqueuer": 20_000},
    "receiver": {"durable": 2_000},
    "concurrency-100": {"durable": 6_000, "dbos": 1_000},
    "concurrency-1": {"durable": 600, "dbos": 100},
    "rate": {"durable": 6_000},
    "fair-1000": {"durable": 6_000},
    "one-by-one-1000": {"durable": 6_000, "dbos": 2_000},
    "one-by-one-10": {"durable": 3_000},
    "keys-1000": {"durable": 6_000},
    "keys-rate-1000": {"durable": 6_000},
    "five-steps": {"durable": 3_000, "dbos": 300},
    "five-steps-async": {"durable": 3_000, "dbos": 300},
    "five-steps-20kB": {"durable": 1_500},
    "orm-read": {"durable": 2_000},
    "atomic-write": {"durable": 2_000},
    "sleep": {"durable": 3_000},
    "wake": {"durable": 200},
    "enqueue": {"durable": 2_000, "pgqueuer": 2_000},
    "enqueue-many": {"durable": 20_000, "pgqueuer": 20_000},
    "pickup": {"durable": 40, "pgqueuer": 40},
    "result": {"durable": 100},  # enqueue().result() on an idle worker
    "idle": {"durable": 20},  # seconds
    "trickle": {"durable": 10},  # seconds for each rate
}
PEERS = ("dbos", "pgqueuer")
TIMEOUT = 300  # seconds for one measurement


class Side(NamedTuple):
    """This checkout, an earlier commit or another product."""

    name: str
    product: str
    path: Path  # searched first for imports
    template: str  # the name of its empty database

    def call(self, database: str, *arguments: object) -> str:
        environment = os.environ | {
            "DATABASE_URL": os.environ["DATABASE_URL"].replace(f"/{server.DBNAME}?", f"/{database}?"),
            "PYTHONPATH": os.pathsep.join(map(str, [self.path, ROOT, ROOT / "example_project"])),
        }
        command = [sys.executable, "-P", "-m", f"{__name__}.side", self.product, *map(str, arguments)]
        with log_file() as log:
            return subprocess.check_output(command, env=environment, stderr=log, text=True, timeout=TIMEOUT)

    def install(self) -> None:
        execute(f"CREATE DATABASE {self.template}")
        self.call(self.template, "install")

    def measure(self, load: str, scale: float) -> Result:
        execute("DROP DATABASE IF EXISTS side WITH (FORCE)")
        execute(f"CREATE DATABASE side TEMPLATE {self.template}")
        size = max(2, round(LOADS[load][self.product] * scale))
        return json.loads(self.call("side", load, size).splitlines()[-1])


def run(loads: Sequence[str], *, against: Sequence[str], scale: float, rounds: int) -> Report:
    if unknown := [load for load in loads if load not in LOADS]:
        sys.exit(f"Unknown load {unknown[0]!r}. Choose from: {', '.join(LOADS)}.")
    loads = loads or list(LOADS)
    report = Report("shapes")
    with tempfile.TemporaryDirectory(prefix="shapes-") as folder:
        checkout = Side("this checkout", "durable", ROOT, "empty")
        baselines = [get_baseline(name, Path(folder, f"empty_{n}")) for n, name in enumerate(against)]
        for side in checkout, *baselines:
            side.install()
        for load in loads:
            others = [side for side in baselines if side.product in LOADS[load]]
            results = alternate([checkout, *others], rounds, partial(Side.measure, load=load, scale=scale))
            for other in others:
                compare(report, results[checkout], results[other], load=load, against=other.name)
            if not others:
                compare(report, results[checkout], None, load=load)
    return report


def get_baseline(name: str, folder: Path) -> Side:
    """Return a peer, or unpack the package of a commit into `folder`."""
    if name in PEERS:
        if find_spec(name) is None:
            sys.exit(f"{name} is not installed. Run: pip install '.[peers]'")
        return Side(name, name, ROOT, folder.name)
    git = subprocess.run(
        ["git", "-C", ROOT, "archive", "--format=zip", name, "django_durable"], capture_output=True
    )
    if git.returncode:
        sys.exit(f"--against takes dbos, pgqueuer or a commit, got {name!r}. {git.stderr.decode().strip()}")
    with zipfile.ZipFile(io.BytesIO(git.stdout)) as archive:
        archive.extractall(folder)
    compileall.compile_dir(folder, quiet=1)
    return Side(name, "durable", folder, folder.name)
