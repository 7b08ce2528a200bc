"""Counts buffers while one table grows, and draws the charts in docs/images. A quick run draws nothing.

`backlog` compares a claim with a statement that ranks the whole queue. The queue is fair. Half of its runs
have a limit key that is full, and the others are spread over 50 keys.

`dead-rows` compares the default settings with CURSORS "never", while a snapshot keeps the old versions of
ended runs in the table. Each poll finds and claims five new runs.
"""

import statistics
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import closing
from itertools import count, pairwise
from pathlib import Path
from uuid import uuid4

from django.db import connection
from django.test.utils import override_settings

from django_durable.claims.claimer import Claimer
from django_durable.claims.cursors import OLD_HORIZON
from tests.benchmarks.chart import draw_chart
from tests.benchmarks.claim import PUT_BACK, SLOTS
from tests.benchmarks.data_sets import DEFAULT, FAIR, LOAD_READY, QUEUE, DataSet
from tests.benchmarks.full_ranking import claim_by_full_ranking
from tests.benchmarks.pinned import ARRIVALS, END, arrive, buffers, end, hold_snapshot
from tests.benchmarks.report import Report

SIZES = (1_000, 3_000, 10_000, 30_000, 100_000, 300_000, 1_000_000)
WARM_UP, ROUNDS = 3, 5
IMAGES = Path(__file__).resolve().parents[2] / "docs" / "images"
END_QUEUED = END + ", line = NULL, group_line = NULL, enqueued_xid = NULL WHERE line IS NOT NULL"

Point = tuple[str, int, float]  # the name of a line, the number of rows, and the buffers


def run(quick: bool, only: Sequence[str]) -> Report:
    report = Report("growth")
    charts = [
        ("backlog", _measure_backlog, f"Buffers for a claim of {SLOTS} runs", "queued runs"),
        ("dead-rows", _measure_dead_rows, f"Buffers for a poll that claims {ARRIVALS} runs", "dead rows"),
    ]
    for name, measure, title, x_label in charts:
        if only and name not in only:
            continue
        lines: dict[str, dict[int, float]] = defaultdict(dict)
        for line, rows, cost in measure(SIZES[:4] if quick else SIZES):
            report.add(line, cost, "buffers", chart=name, rows=rows)
            lines[line][rows] = cost
        if not quick:
            (IMAGES / f"{name}.svg").write_text(draw_chart(title, x_label, lines))
    return report


def _measure_backlog(sizes: Sequence[int]) -> Iterator[Point]:
    DataSet("backlog", FAIR, limited=("full",), running=(("full", 1),)).load("fair", "mixed", 0)
    with connection.cursor() as cursor:
        for size in _grow(sizes, key="CASE WHEN i % 2 = 0 THEN 'full' ELSE 'k' || i % 100 END"):
            cursor.execute("VACUUM ANALYZE durable_workflow_status")
            costs = []
            for _ in range(WARM_UP + ROUNDS):
                cost, claimed = _poll(Claimer(uuid4(), "default"))
                costs.append(cost)
                cursor.execute(PUT_BACK, [claimed])
            yield "this package", size, statistics.median(costs[WARM_UP:])

            before = buffers()
            ranked = claim_by_full_ranking(QUEUE, SLOTS, fair=True)
            yield "ranking all runs", size, buffers() - before
            if len(claimed) != SLOTS or set(claimed) != set(ranked):
                raise AssertionError(f"the claim took {claimed}, but the ranking took {ranked}")
            cursor.execute(PUT_BACK, [ranked])


def _measure_dead_rows(sizes: Sequence[int]) -> Iterator[Point]:
    DataSet("dead-rows", DEFAULT).load("default", "mixed", 0)
    numbers = count(step=ARRIVALS)
    with closing(connection.copy()) as pin, connection.cursor() as cursor:
        hold_snapshot(pin)
        for _ in range(OLD_HORIZON):
            cursor.execute("SELECT pg_current_xact_id()")
        for size in _grow(sizes, key="NULL"):
            cursor.execute(END_QUEUED)
            for line, options in (("default settings", {}), ("without cursors", {"CURSORS": "never"})):
                with override_settings(DURABLE=options):
                    cost = _measure_polls(numbers)
                yield line, size, cost


def _measure_polls(numbers: Iterator[int]) -> float:
    claimer, costs = Claimer(uuid4(), "default"), []
    for _ in range(WARM_UP + ROUNDS):
        arrived = arrive("plain", next(numbers))
        cost, claimed = _poll(claimer)
        if set(claimed) != set(arrived):
            raise AssertionError(f"{arrived} arrived, but {claimed} were claimed")
        costs.append(cost)
        end(claimed)
    return statistics.median(costs[WARM_UP:])


def _grow(sizes: Sequence[int], key: str) -> Iterator[int]:
    """Yield each size once that many runs have been enqueued. `key` is the SQL for their limit keys."""
    for previous, size in pairwise([0, *sizes]):
        insert = LOAD_READY.format(n=size, queue=QUEUE, key=key, partition="NULL", priority="0")
        with connection.cursor() as cursor:
            cursor.execute(f"{insert} WHERE i >= {previous}")
        yield size


def _poll(claimer: Claimer) -> tuple[int, list[str]]:
    """Poll and claim as a worker does. Return the buffers that this took, and the ids of the runs."""
    before = buffers()
    runs = [run for queue in claimer.queues_with_work([QUEUE]) for run in claimer.claim(queue, SLOTS).runs]
    return buffers() - before, [run.id for run in runs]
