"""Each feature beside its baseline, at a small and a large size. It needs the extra `peers`.

Each measurement gets a new process (`breadth_project.cases`) and a new database. The sides alternate. Times
are medians, and a ratio is the median of the feature's time divided by the other side's in the same round.
With `--against COMMIT`, the feature is also measured with the package of that commit.

* `check`, `worker` and `migrate` time a command. The worker is idle, and the database is new.
* `first-drain` and `drain` time each job of a test, in the first test of a process and in later ones.
* The features with a backlog time each job, or each attempt, on a worker with its default options.
* `instances` and its variants read a field of each instance in a list.
* `observed-*` time a workflow function's loop, or a step, beside the same code outside a worker.
* `arguments` and its variants call a step with a new list of dicts, or with the same list again.
* `descendants` and its variants cancel and resume them through `control`, `durable_runs` or the admin.
"""

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from importlib.util import find_spec
from pathlib import Path
from statistics import median
from typing import NamedTuple

from django.db import connection

from tests.benchmarks.crew import ROOT, log_file
from tests.benchmarks.report import Report
from tests.benchmarks.shapes import get_baseline

TIMEOUT = 300  # seconds for one measurement


class Feature(NamedTuple):
    """A case of `breadth_project.cases`, and the case and task backend that it is compared with."""

    baseline: str
    sizes: tuple[int, int]
    counts: str  # what a size is the number of
    backend: str = "durable"
    needs: str = ""  # a file of the package, which the commits without this feature lack
    own_backend: str = "durable"


DECLARED = (1, 1_000), "declared tasks"
BACKLOG = (100, 2_000), "jobs"
PAYLOAD = (1, 1_000), "kB"
INSTANCES = (10, 1_000), "instances"
STEPS = (3, 200), "steps"
DESCENDANTS = (100, 10_000), "descendants"
SAVING, CASCADING = "testing/saved_histories.py", "runs/descendants.py"
FEATURES = {
    "check": Feature("check", *DECLARED, "immediate"),
    "worker": Feature("worker", *DECLARED, "django-tasks-db"),
    "migrate": Feature("migrate", *DECLARED, "django-tasks-db"),
    "first-drain": Feature("first-drain", (1, 50), "jobs", "immediate"),
    "drain": Feature("drain", (1, 50), "jobs", "immediate"),
    "async-task": Feature("task", *BACKLOG),
    "async-workflow": Feature("workflow", *BACKLOG),
    "failure": Feature("task", *BACKLOG),
    "retry": Feature("task", *BACKLOG),
    "isolated": Feature("fork", (20, 200), "jobs"),
    "reuse": Feature("task", *BACKLOG),
    "send": Feature("insert", (20, 500), "calls"),
    "progress": Feature("update", (100, 5_000), "calls"),
    "enqueue-text": Feature("enqueue-text", *PAYLOAD, "django-tasks-db"),
    "enqueue-dicts": Feature("enqueue-dicts", *PAYLOAD, "django-tasks-db"),
    "instances": Feature("ids", *INSTANCES),
    "instances-in-step": Feature("ids", *INSTANCES),
    "instances-async": Feature("ids", *INSTANCES),
    "observed-calls": Feature("calls", (100, 20_000), "calls"),
    "observed-reads": Feature("reads", (10, 10_000), "rows"),
    "observed-saves": Feature("saves", (10, 200), "rows"),
    "observed-pool": Feature("pool", (10, 2_000), "futures"),
    "arguments": Feature("checksum", *PAYLOAD),
    "arguments-again": Feature("checksum", *PAYLOAD),
    "arguments-async": Feature("checksum", *PAYLOAD),
    "drain-replay": Feature("no-replay", *STEPS),
    "save-history": Feature("no-replay", *STEPS, needs=SAVING),
    "saved-history": Feature("no-replay", *STEPS, needs=SAVING),
    "replay-command": Feature("no-replay", *STEPS),
    "descendants": Feature("by-ids", *DESCENDANTS, needs=CASCADING),
    "descendants-command": Feature("by-ids", *DESCENDANTS, needs=CASCADING),
    "descendants-admin": Feature("by-ids", *DESCENDANTS, needs=CASCADING, own_backend="durable-admin"),
}


class Side(NamedTuple):
    case: str
    backend: str = "durable"
    source: Path = ROOT  # the folder that has the package

    def measure(self, size: int) -> float:
        """Return the milliseconds that the case reports."""
        template = f"breadth_{self.backend}_{'checkout' if self.source == ROOT else 'commit'}"
        if not _execute("SELECT 1 FROM pg_database WHERE datname = %s", template):
            _execute(f'CREATE DATABASE "{template}"')
            self._call(template, "migrate", 0)
        _execute(f'CREATE DATABASE breadth TEMPLATE "{"template1" if self.case == "migrate" else template}"')
        try:
            return self._call("breadth", self.case, size)
        finally:
            _execute("DROP DATABASE breadth WITH (FORCE)")

    def _call(self, database: str, case: str, size: int) -> float:
        server = {key: connection.settings_dict[key] for key in ("ENGINE", "HOST", "PORT", "USER")}
        command = [sys.executable, "-m", "tests.benchmarks.breadth_project.cases", case, str(size)]
        with tempfile.TemporaryDirectory() as folder, log_file() as log:
            environment = os.environ | {
                "BENCH_BACKEND": self.backend,
                "BENCH_DATABASE": json.dumps(server | {"NAME": database}),
                "DJANGO_SETTINGS_MODULE": "tests.benchmarks.breadth_project.settings",
                "PYTHONPATH": os.pathsep.join(map(str, [self.source, ROOT])),
            }
            output = subprocess.check_output(
                command, cwd=folder, env=environment, stderr=log, timeout=TIMEOUT
            )
        return float(output)


def run(quick: bool, only: Sequence[str], rounds: int, scale: float, against: Sequence[str]) -> Report:
    if find_spec("django_tasks_db") is None:
        raise SystemExit("This benchmark needs the extra `peers`.")
    if unknown := set(only) - set(FEATURES):
        raise SystemExit(f"There is no feature {min(unknown)!r}. Choose from {', '.join(FEATURES)}.")
    report = Report("breadth")
    with tempfile.TemporaryDirectory() as folder:
        earlier = get_baseline(against[0], Path(folder)).path if against else None
        for name in only or FEATURES:
            feature = FEATURES[name]
            sides = {
                "ours": Side(name, feature.own_backend),
                "baseline": Side(feature.baseline, feature.backend),
            }
            if earlier and (earlier / "django_durable" / feature.needs).exists():
                sides["commit"] = Side(name, feature.own_backend, earlier)
            for size in feature.sizes[: 1 if quick else 2]:
                size = max(round(size * scale), 1)
                ours, others = _compare(sides, size, 1 if quick else rounds)
                report.add("time", ours, "ms", feature=name, size=f"{size} {feature.counts}", **others)
    return report


def _compare(sides: dict[str, Side], size: int, rounds: int) -> tuple[float, dict[str, float]]:
    """Return the feature's time, and the times of the other sides with the ratios to them."""
    times: dict[str, list[float]] = {name: [] for name in sides}
    for number in range(rounds):
        for name in reversed(sides) if number % 2 else sides:
            times[name].append(sides[name].measure(size))
    ours, others = times.pop("ours"), {}
    for name, theirs in times.items():
        others[name] = round(median(theirs), 3)
        others[f"to {name}"] = round(median(a / b for a, b in zip(ours, theirs, strict=True)), 2)
    return median(ours), others


def _execute(statement: str, *params: str) -> int:
    with connection.cursor() as cursor:
        cursor.execute(statement, params or None)
        return int(cursor.rowcount)
