"""The cost of each way to wait for many children that take one to two seconds.

Each measurement has a worker of its own. Its CPU time includes its start and the children.
"""

import resource
from collections.abc import Sequence

from django.db import connection

from django_durable.models import Queue
from tests.benchmarks.bodies import FAN_OUTS
from tests.benchmarks.crew import workers
from tests.benchmarks.report import Report
from tests.support.waiting import until

SIZES = (100, 500, 1_000)
SLOTS = 20


def run(quick: bool, only: Sequence[str], sizes: Sequence[int] = ()) -> Report:
    report = Report("children")
    Queue.objects.get_or_create(name="default")
    for way in only or FAN_OUTS:
        for size in sizes or (SIZES[:1] if quick else SIZES):
            _measure(report, way, size)
    return report


def _measure(report: Report, way: str, size: int) -> None:
    parent = FAN_OUTS[way].enqueue(size)
    transactions = _count_transactions()
    seconds = _get_cpu_seconds()
    with workers(1, "--burst", f"--slots={SLOTS}") as (worker,):
        worker.wait()
    report.add("cpu", _get_cpu_seconds() - seconds, "s", way=way, children=size)
    report.add("transactions", _count_transactions() - transactions, "commits", way=way, children=size)
    assert parent.result(timeout=0) == sum(range(size))


def _get_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def _count_transactions() -> int:
    connection.close()  # A session reports its last transactions when it ends.
    sessions = "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'"
    until(lambda: _fetch_number(sessions) == 1, 60, 0.2)
    return _fetch_number("SELECT xact_commit FROM pg_stat_database WHERE datname = current_database()")


def _fetch_number(query: str) -> int:
    with connection.cursor() as cursor:
        cursor.execute(query)
        return int(cursor.fetchone()[0])
