"""Show the queued and running runs, the workers, and the failures of the last hour."""

from __future__ import annotations

import json
import time
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from django.core.management.base import CommandParser
from django.db.models import Count

from django_durable.database.statements import aware
from django_durable.diagnostics.reasons import AbleWorkers
from django_durable.diagnostics.stats import queues_at_work, recent_failures
from django_durable.management.arguments import ago, shown
from django_durable.management.base import DurableCommand, add_database_option
from django_durable.management.output import printable, table
from django_durable.models import Executor, WorkflowStatus
from django_durable.models.schedule import Schedule
from django_durable.schedules.management import is_in_code

MOST_COUNTED = 10_000  # the maximum number of failures counted
MOST_FAILURES = 10
MOST_WORKERS = 20  # Only the newest workers are shown.
CLEAR = "\x1b[H\x1b[2J"
QUEUES = ("queue", "queued", "oldest", "running", "limit", "workers")
WORKERS = ("worker", "running", "since", "release", "queues")
FAILURES = ("failed in the last hour", "error", "times", "last", "id")


class Command(DurableCommand):
    help = "Show what the queues hold, the workers, and what failed lately."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument(
            "--watch",
            nargs="?",
            type=float,
            const=2.0,
            metavar="S",
            help="show it again every 2 s, or every S seconds, until Ctrl-C",
        )
        parser.add_argument("--format", choices=["text", "json"], default="text")
        add_database_option(parser)

    def work(self, using: str, options: dict[str, Any]) -> None:
        try:
            while True:
                self._write(status(using), options)
                if options["watch"] is None:
                    return
                self.stdout.flush()
                time.sleep(max(options["watch"], 0.1))
        except KeyboardInterrupt:
            self.stdout.write("")

    def _write(self, now: dict[str, Any], options: dict[str, Any]) -> None:
        if options["format"] == "json":
            self.stdout.write(json.dumps(now))
            return
        text = "\n".join(_lines(now))
        if options["watch"] is not None and self.stdout.isatty():
            self.stdout.write("", ending=CLEAR)  # The ending is not escaped, unlike the message.
        self.stdout.write(text)


def status(using: str) -> dict[str, Any]:
    """Return the status as JSON values. Durations are in seconds, and counts are capped at 100,000."""
    workers = AbleWorkers(using)
    return {
        "workers": _workers(workers.alive, using),
        "queues": [
            {
                "queue": queue.name,
                "paused": queue.is_paused,
                "in_line": queue.waiting,
                "oldest": queue.waited.total_seconds() if queue.waited else None,
                "running": queue.running,
                "limit": queue.concurrency,
                "workers": len(workers.serving(queue.name)),
            }
            for queue in queues_at_work(using)
        ],
        "next_schedule": _next_schedule(using),
        "failures": [
            {
                "workflow": failed.workflow,
                "error": failed.error,
                "times": failed.times,
                "last": failed.ago.total_seconds(),
                "id": failed.last,
            }
            for failed in recent_failures(using, MOST_COUNTED).groups[:MOST_FAILURES]
        ],
    }


def _workers(alive: Sequence[Executor], using: str) -> list[dict[str, Any]]:
    runs = WorkflowStatus.objects.using(using).filter(executor__in=[worker.pk for worker in alive])
    running = dict(runs.order_by().values_list("executor").annotate(runs=Count("*")))
    return [
        {
            "worker": str(worker),
            "running": running.get(worker.pk, 0),
            "version": worker.app_version,
            "queues": worker.queues or "all",
            "excluded_queues": worker.excluded_queues,
            "since": aware(worker.started_at).isoformat(),
        }
        for worker in sorted(alive, key=lambda worker: worker.started_at)
    ]


def _next_schedule(using: str) -> dict[str, str] | None:
    rows = Schedule.objects.using(using).filter(paused_at=None, problem=None, next_at__isnull=False)
    row = next(filter(is_in_code, rows.order_by("next_at").iterator()), None)
    if row is None or row.next_at is None:
        return None
    return {"schedule": row.name, "at": aware(row.next_at).isoformat()}


def _lines(now: dict[str, Any]) -> Iterator[str]:
    count = len(now["workers"])
    yield f"{shown(datetime.now(UTC))}  {count or 'no'} worker{'' if count == 1 else 's'}"
    yield ""
    yield from table(QUEUES, map(_queue, now["queues"]))
    if now["workers"]:
        yield ""
        yield from table(WORKERS, map(_worker, now["workers"][-MOST_WORKERS:]))
    if now["next_schedule"]:
        at = datetime.fromisoformat(now["next_schedule"]["at"])
        yield ""
        yield f"next schedule: {printable(now['next_schedule']['schedule'])} at {shown(at)}"
    if now["failures"]:
        yield ""
        yield from table(FAILURES, map(_failure, now["failures"]))


def _queue(queue: dict[str, Any]) -> Sequence[object]:
    name = f"{queue['queue']} (paused)" if queue["paused"] else queue["queue"]
    oldest = None if queue["oldest"] is None else ago(timedelta(seconds=queue["oldest"]))
    return name, queue["in_line"], oldest, queue["running"], queue["limit"], queue["workers"]


def _worker(worker: dict[str, Any]) -> Sequence[object]:
    queues = worker["queues"] if isinstance(worker["queues"], str) else ", ".join(worker["queues"])
    if worker["excluded_queues"]:
        queues += f" but {', '.join(worker['excluded_queues'])}"
    since = ago(datetime.now(UTC) - datetime.fromisoformat(worker["since"]))
    return worker["worker"], worker["running"], since, worker["version"], queues


def _failure(failure: dict[str, Any]) -> Sequence[object]:
    error = (failure["error"] or "").rpartition(":")[2].rpartition(".")[2]
    last = ago(timedelta(seconds=failure["last"]))
    return failure["workflow"], error, failure["times"], last, failure["id"]
