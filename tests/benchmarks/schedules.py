"""A thousand schedules that are due each second, on three workers of which one is killed now and then.

`--seconds` says for how long. `missed` and `doubled` count occurrences without a run, and with several.
"""

import subprocess
from collections.abc import Sequence
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from django.db import connection

from django_durable import schedules
from django_durable.models import Queue
from django_durable.models.schedule import Schedule
from tests.benchmarks.bodies import tick
from tests.benchmarks.crew import rest, workers
from tests.benchmarks.report import Report
from tests.benchmarks.server import DBNAME
from tests.support.waiting import until

DUE = 1_000
NOT_DUE = 10_000
WORKERS = 3
SECONDS = 60
KILL_EVERY = 60.0  # seconds; three times in a shorter run
IDLE = 60  # seconds: some of what a worker asks, it asks once a minute
SETTLING = 10.0
QUERY = "LOG:  statement:"


def run(
    quick: bool, only: Sequence[str], seconds: int | None = None, sizes: Sequence[int] = (DUE,)
) -> Report:
    report = Report("schedules")
    if not only or "due" in only:
        for count in sizes:
            _due(report, count, seconds or SECONDS // (3 if quick else 1))
    if not only or "idle" in only:
        for count in (1, NOT_DUE):
            _idle(report, count, IDLE // (3 if quick else 1))
    return report


def _due(report: Report, count: int, seconds: int) -> None:
    _make(count, timedelta(seconds=1))
    with ExitStack() as crews:
        crew = [crews.enter_context(workers(1))[0] for _ in range(WORKERS)]
        until(lambda: _ask("SELECT count(*) FROM durable_workflow_status") >= count, 60)
        start = _now() + timedelta(seconds=3)
        killed = 0
        while (left := (start + timedelta(seconds=seconds) - _now()).total_seconds()) > 0:
            rest(min(left, KILL_EVERY, seconds / 3))
            if left > KILL_EVERY or left > seconds / 3:
                _kill(crew[killed % WORKERS])
                crew[killed % WORKERS] = crews.enter_context(workers(1))[0]
                killed += 1
        rest(3)
    named = {"schedules": count, "seconds": seconds, "workers": WORKERS, "killed": killed}
    occurrences, runs, late, started = _found(start, start + timedelta(seconds=seconds))
    report.add("missed", count * seconds - occurrences, "occurrences", **named)
    report.add("doubled", runs - occurrences, "occurrences", **named)
    report.add("late_p99_ms", late, "ms until it is in line", **named)
    report.add("started_p99_ms", started, "ms until it starts", **named)


def _idle(report: Report, count: int, seconds: int) -> None:
    """What one worker asks while nothing is due, by the server's log of sessions that begin meanwhile."""
    _make(count, timedelta(days=30))
    log = Path(_ask("SHOW data_directory")) / "server.log"
    _ask(f"ALTER DATABASE {DBNAME} SET log_statement = 'all'")
    with workers(1):
        until(lambda: not Schedule.objects.filter(next_at=None).exists(), 60)
        rest(SETTLING)
        before = log.read_text().count(QUERY)
        rest(seconds)
        asked = log.read_text().count(QUERY) - before
    _ask(f"ALTER DATABASE {DBNAME} RESET log_statement")
    report.add("idle_queries_per_s", asked / seconds, "queries/s", schedules=count, seconds=seconds)


def _make(count: int, every: timedelta) -> None:
    with connection.cursor() as cursor:
        cursor.execute("TRUNCATE durable_workflow_status, durable_schedule, durable_executor CASCADE")
    Queue.objects.get_or_create(name="default")
    row = schedules.set("schedule-0", tick, every=every, catch_up="all")
    rows = []
    for number in range(1, count):
        row.pk = f"schedule-{number}"
        rows.append(Schedule(**{field.name: getattr(row, field.name) for field in row._meta.fields}))
    Schedule.objects.bulk_create(rows)


def _kill(worker: subprocess.Popen[bytes]) -> None:
    worker.kill()
    worker.wait()


def _found(start: datetime, end: datetime) -> tuple[int, int, float, float]:
    """Occurrences of a stretch of time, their runs, and how late 99 of 100 were at most."""
    with connection.cursor() as cursor:
        cursor.execute(
            """
            SELECT
                count(DISTINCT (schedule_name, occurrence)), count(*),
                1000 * percentile_cont(0.99) WITHIN GROUP (
                    ORDER BY extract(epoch FROM created_at - occurrence)
                ),
                1000 * percentile_cont(0.99) WITHIN GROUP (
                    ORDER BY extract(epoch FROM coalesce(started_at, now()) - occurrence)
                )
            FROM (
                SELECT *, (headers ->> 'occurrence')::timestamptz AS occurrence FROM durable_workflow_status
            ) AS run
            WHERE occurrence >= %s AND occurrence < %s
            """,
            [start, end],
        )
        occurrences, runs, late, started = cursor.fetchone()
        return occurrences, runs, float(late or 0), float(started or 0)


def _now() -> datetime:
    return datetime.now(UTC).replace(microsecond=0)


def _ask(question: str) -> Any:
    with connection.cursor() as cursor:
        cursor.execute(question)
        return cursor.fetchone()[0] if cursor.description else None
