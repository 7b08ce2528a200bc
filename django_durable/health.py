"""Health checks that explain why queues are not making progress."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

from django.db import DatabaseError, InterfaceError

from django_durable.core.durations import in_words
from django_durable.database import routing, statements
from django_durable.diagnostics.invariants import unrecovered_runs, violations
from django_durable.diagnostics.reasons import AbleWorkers
from django_durable.diagnostics.stats import MOST_QUEUES, queues_at_work

SECOND = timedelta(seconds=1)


def problems(
    max_age: timedelta | None = None, app_version: str | None = None, *, deep: bool = False
) -> list[str]:
    """Return the problems found: no live worker, a queue that is missing or unserved, or stuck runs.

    A run is stuck if its worker was lost and it has not been recovered, or if it has been ready for longer
    than `max_age`. With `app_version`, all workers must have that version, as they do once a deploy has
    finished. With `deep`, also check the invariants of all stored runs, which scans entire tables.

    If there are several databases, check them all and name the database in each problem.
    """
    return [
        f"database {using!r}: {problem}" if routing.has_several() else problem
        for using in routing.visible()
        for problem in _check_database(using, max_age, app_version, deep=deep)
    ]


def _check_database(
    using: str, max_age: timedelta | None, app_version: str | None, *, deep: bool
) -> list[str]:
    try:
        workers = AbleWorkers(using)
        return [
            *_check_workers(workers, app_version, using),
            *_check_queues(workers, max_age, using),
            *_missing_queues(using),
            *([] if max_age is None else _overdue_runs(max_age, using)),
            *map(str, violations(using) if deep else unrecovered_runs(using)),
        ]
    except (DatabaseError, InterfaceError) as error:
        return [f"the database cannot be queried: {error}".strip()]


def _check_workers(workers: AbleWorkers, app_version: str | None, using: str) -> Iterator[str]:
    if not workers.alive:
        option = "" if using == routing.main() else f" --database {using}"
        yield f"no worker is alive; start one with `manage.py run_queues{option}`"
    versions = {worker.app_version for worker in workers.alive}
    if app_version is None or versions <= {app_version}:
        return
    others = ", ".join(sorted(version or "none" for version in versions - {app_version}))
    if app_version in versions:
        yield f"workers of version {others} are still running alongside {app_version}"
    else:
        yield f"no worker runs version {app_version}; the live workers run {others}"


def _check_queues(workers: AbleWorkers, max_age: timedelta | None, using: str) -> Iterator[str]:
    for queue in queues_at_work(using, most=1):
        if queue.is_paused or queue.waited is None:
            continue
        if workers.alive and not workers.serving(queue.name):
            yield f"runs are waiting in queue {queue.name!r}, which no worker serves"
        elif max_age is not None and queue.waited > max_age:
            yield f"a run in queue {queue.name!r} has been waiting for {_rounded(queue.waited)}"


def _missing_queues(using: str) -> Iterator[str]:
    for name, *_ in statements.fetch("select_runs_without_queue", {"queues": MOST_QUEUES, "most": 1}, using):
        yield f"runs are waiting in queue {name!r}, which does not exist"


def _overdue_runs(max_age: timedelta, using: str) -> Iterator[str]:
    """Report delayed and suspended runs that are due, but that no worker picks up."""
    for queue, run, overdue in statements.fetch("select_overdue_runs", {}, using):
        if overdue > max_age:
            yield f"run {run!r} in queue {queue!r} has been due for {_rounded(overdue)}"


def _rounded(duration: timedelta) -> str:
    return in_words(timedelta(seconds=duration // SECOND))
