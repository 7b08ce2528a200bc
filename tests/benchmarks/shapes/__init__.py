"""Typical loads on a worker with its default options, compared with earlier commits, DBOS and pgqueuer.

Each measurement gets a new process (`side`) and a new copy of an empty database, all on one server. A round
measures this checkout and each baseline, and the next round does so in reverse order. So a machine whose
speed drifts affects all of them alike.
"""

import io
import json
import os
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Sequence
from importlib.util import find_spec
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

from tests.benchmarks import server
from tests.benchmarks.crew import ROOT, log_file
from tests.benchmarks.shapes.measures import execute

# The size of each load for each product that has it. A measurement should last a few seconds.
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
LABELS = {
    "per_s": "per second",
    "cpu_us": "CPU, µs each",
    "p50_ms": "median, ms",
    "p95_ms": "95th percentile, ms",
    "idle_per_s": "idle statements per second",
    "statements_at_1": "statements per enqueue, 1 a second",
    "statements_at_5": "statements per enqueue, 5 a second",
}
TIMEOUT = 300  # seconds for one measurement

Rounds = list[dict[str, float]]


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

    def measure(self, load: str, scale: float) -> dict[str, float]:
        execute("DROP DATABASE IF EXISTS side WITH (FORCE)")
        execute(f"CREATE DATABASE side TEMPLATE {self.template}")
        size = max(2, round(LOADS[load][self.product] * scale))
        return json.loads(self.call("side", load, size).splitlines()[-1])


def run(loads: Sequence[str], *, against: Sequence[str], scale: float, rounds: int, path: str | None) -> None:
    """Print a Markdown table, adding to it and to the JSON file at `path` after each load."""
    if unknown := [load for load in loads if load not in LOADS]:
        sys.exit(f"Unknown load {unknown[0]!r}. Choose from: {', '.join(LOADS)}.")
    loads = loads or list(LOADS)
    with tempfile.TemporaryDirectory(prefix="shapes-") as folder:
        sides = [Side("this checkout", "durable", ROOT, "empty")]
        sides += [get_baseline(name, Path(folder, f"empty_{n}")) for n, name in enumerate(against)]
        sides = [side for side in sides if any(side.product in LOADS[load] for load in loads)]
        report: dict[str, Any] = {"benchmark": "shapes", "machine": server.machine(), "rows": []}
        report["postgres"] = execute("SHOW server_version")
        for side in sides:
            side.install()
        print(f"shapes: {report['machine']}; PostgreSQL {report['postgres']}; {rounds=}, {scale=}\n")
        print_row("load", "measure", *(side.name for side in sides))
        print_row("---", "---", *["-:"] * len(sides))
        for load in loads:
            results: dict[str, Rounds] = {side.name: [] for side in sides}
            for number in range(rounds):
                for side in reversed(sides) if number % 2 else sides:
                    if side.product in LOADS[load]:
                        results[side.name].append(side.measure(load, scale))
            report["rows"] += summarize(load, results)
            if path:
                Path(path).write_text(json.dumps(report, indent=1) + "\n")
    if against:
        print(
            "\nIn parentheses: how many times better this checkout is, as the median of the rounds' ratios."
        )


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
    return Side(name, "durable", folder, folder.name)


def summarize(load: str, results: dict[str, Rounds]) -> list[dict[str, Any]]:
    """Print a table row for each measure of a load, and return the rows for the JSON file."""
    rows = []
    ours = next(iter(results.values()))
    for measure in ours[0]:
        cells = []
        for name, rounds in results.items():
            values = [result[measure] for result in rounds]
            if not values:
                cells.append("")
                continue
            row = {"load": load, "measure": measure, "of": name, "value": median(values), "rounds": values}
            cell = format_number(row["value"])
            pairs = [(our[measure], their) for our, their in zip(ours, values, strict=True)]
            if rounds is not ours and all(a > 0 and b > 0 for a, b in pairs):
                row["ratio"] = median(a / b if measure == "per_s" else b / a for a, b in pairs)
                cell += f" ({row['ratio']:.2f} ×)"  # noqa: RUF001
            rows.append(row)
            cells.append(cell)
        print_row(f"`{load}`", LABELS[measure], *cells)
    return rows


def format_number(value: float) -> str:
    return f"{value:,.0f}" if value >= 20 else f"{value:.1f}"


def print_row(*cells: str) -> None:
    print(f"| {' | '.join(cells)} |", flush=True)
