"""Health checks that describe why queues make no progress."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

from django.db import DatabaseError

from django_durable.claims.workers_for_a_run import AbleWorkers
from django_durable.database import routing
from django_durable.durations import in_words
from django_durable.find_queues import queues_at_work

SECOND = timedelta(seconds=1)


def problems(max_age: timedelta | None = None, app_version: str | None = None) -> list[str]:
    """List the problems: no live worker, an unserved queue, or a run queued longer than `max_age`.

    With `app_version`, all workers must have that version, as they do after a finished deploy. With several
    databases, all are checked, and each problem names its database.
    """
    return [
        f"database {using!r}: {problem}" if routing.has_several() else problem
        for using in routing.visible()
        for problem in _of_database(using, max_age, app_version)
    ]


def _of_database(using: str, max_age: timedelta | None, app_version: str | None) -> list[str]:
    try:
        workers = AbleWorkers(using)
        return [*_of_workers(workers, app_version, using), *_of_queues(workers, max_age, using)]
    except DatabaseError as error:
        return [f"the database cannot be queried: {error}".strip()]


def _of_workers(workers: AbleWorkers, app_version: str | None, using: str) -> Iterator[str]:
    if not workers.alive:
        option = "" if using == routing.main() else f" --database {using}"
        yield f"no worker is alive; start one by `manage.py run_queues{option}`"
    versions = {worker.app_version for worker in workers.alive}
    if app_version is None or versions <= {app_version}:
        return
    others = ", ".join(sorted(version or "none" for version in versions - {app_version}))
    if app_version in versions:
        yield f"workers of version {others} are alive beside {app_version}"
    else:
        yield f"no worker runs version {app_version}; those that are alive run {others}"


def _of_queues(workers: AbleWorkers, max_age: timedelta | None, using: str) -> Iterator[str]:
    for queue in queues_at_work(using, most=1):
        if queue.is_paused or queue.waited is None:
            continue
        if workers.alive and not workers.serving(queue.name):
            yield f"runs wait in queue {queue.name!r}, which no worker serves"
        elif max_age is not None and queue.waited > max_age:
            waited = timedelta(seconds=queue.waited // SECOND)
            yield f"in queue {queue.name!r} a run has waited for {in_words(waited)}"
