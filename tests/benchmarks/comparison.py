"""Compares the sides of a benchmark on a machine whose speed drifts.

The sides take turns in short rounds, and each ratio is taken within one round. The range of those ratios
shows the noise, and their geometric mean is the result. Its error shrinks with the square root of the rounds.
"""

import os
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import cache
from pathlib import Path
from statistics import geometric_mean, median

import psutil
import psycopg

from tests.benchmarks.report import Report

RATE = "per second"
WORKER_CPU = "worker CPU, µs"
SERVER_CPU = "server CPU, µs"

Result = dict[str, float]  # of one side in one round, by measure


def alternate[S](sides: Iterable[S], rounds: int, measure: Callable[[S], Result]) -> dict[S, list[Result]]:
    """Measure each side once in each round. Every other round takes them in reverse order."""
    results: dict[S, list[Result]] = {side: [] for side in sides}
    for number in range(rounds):
        for side in reversed(results) if number % 2 else results:
            results[side].append(measure(side))
    return results


def compare(report: Report, ours: list[Result], theirs: list[Result] | None, **labels: object) -> None:
    """Add a row for each measure, with both medians, and the mean and range of ours divided by theirs."""
    for measure in ours[0]:
        values = [result[measure] for result in ours]
        row = {**labels, "measure": measure, "value": _round(median(values))}
        if theirs is not None:
            others = [result[measure] for result in theirs]
            row["other"] = _round(median(others))
            if ratios := [one / other for one, other in zip(values, others, strict=True) if one and other]:
                row["ratio"] = round(geometric_mean(ratios), 2)
                row["range"] = f"{min(ratios):.2f} to {max(ratios):.2f}"
        report.add_row(row)


def _round(value: float) -> float:
    return round(value, None if value >= 100 else 2)


def read_cpu(worker: psutil.Process) -> Result:
    """Return the CPU time that a worker and the database server have used so far."""
    return {WORKER_CPU: read_tree_cpu(worker), SERVER_CPU: read_tree_cpu(_find_server())}


def read_tree_cpu(root: psutil.Process) -> float:
    """Return the CPU time of a process and its descendants in µs, including those that have exited."""
    seconds = 0.0
    for process in root, *root.children(recursive=True):
        with suppress(psutil.NoSuchProcess):
            times = process.cpu_times()
            seconds += times.user + times.system + times.children_user + times.children_system
    return seconds * 1e6


def divide(before: Result, after: Result, jobs: int) -> Result:
    """Return how much each counter has grown for each job."""
    return {name: (value - before[name]) / jobs for name, value in after.items()}


@cache
def _find_server() -> psutil.Process:
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        ((folder,),) = connection.execute("SHOW data_directory")
    return psutil.Process(int(Path(folder, "postmaster.pid").read_text().split()[0]))
