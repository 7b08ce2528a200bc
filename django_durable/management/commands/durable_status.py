"""Show what needs attention, the queues, the workers, and the failures of the last hour."""

import json
import shlex
import time
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime, timedelta
from typing import Any

from django.core.management.base import CommandParser
from django.db.models import Count
from django.utils.text import capfirst

from django_durable.core.instants import format_instant
from django_durable.core.states import STATUSES
from django_durable.database.statements import aware
from django_durable.health.survey import OVERDUE, Problem, Survey
from django_durable.management.arguments import format_age, parse_duration
from django_durable.management.base import DurableCommand, add_database_option, add_format_option
from django_durable.management.details import format_queues, summarize_queues
from django_durable.management.output import pluralize, printable, table
from django_durable.models import Executor, LostWorker, WorkflowStatus
from django_durable.models.schedule import Schedule
from django_durable.runs.reasons.causes import Cause, format_error_type
from django_durable.runs.stats import Tally, recent_failures
from django_durable.schedules.management import is_in_code

MAX_ROWS = 20  # of each table of workers or failures
CLEAR = "\x1b[H\x1b[2J"
WORKERS = ("worker", "running", "slots", "uptime", "version", "queues")
LOST_WORKERS = ("lost in the last day", "last heartbeat", "runs recovered")
FAILURES = ("failed in the last hour", "error", "runs", "latest", "id")


class Command(DurableCommand):
    help = "Show what needs attention, the queues, the workers and recent failures."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument(
            "--watch",
            nargs="?",
            type=lambda text: parse_duration(text).total_seconds(),
            const=2.0,
            metavar="INTERVAL",
            help="refresh at this interval until Ctrl-C (default: 2s)",
        )
        add_format_option(parser)
        add_database_option(parser)

    def work(self, using: str, options: dict[str, Any]) -> None:
        try:
            while True:
                self._write(collect_status(using), options)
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
        text = "\n".join(_format_status(now))
        if options["watch"] is not None and self.stdout.isatty():
            self.stdout.write("", ending=CLEAR)  # The ending is not escaped, unlike the message.
        self.stdout.write(text)


def collect_status(using: str) -> dict[str, Any]:
    """Return the report on problems, runs, workers, queues and recent failures as JSON-compatible data.

    Durations are in seconds, and all counts are capped.
    """
    survey = Survey(using)
    workers, counts = survey.workers, survey.counts
    failures = recent_failures(using)
    return {
        "problems": [
            {
                "cause": each.cause,
                "queue": each.queue,
                **({"workflow": each.workflow} if each.workflow else {}),
                **({"limit_key": each.limit_key} if each.limit_key else {}),
                "is_pause": each.is_pause,
                "runs": each.runs.number,
                "at_least": each.runs.is_partial,
                "text": _describe_problem(each),
            }
            for each in survey.find_problems()
        ],
        "runs": {
            name: {"count": counts[status].number, "at_least": counts[status].is_partial}
            for name, status in STATUSES.items()
        },
        "workers": _summarize_workers(workers.alive, using),
        "lost_workers": [
            {"worker": str(lost), "last_heartbeat": aware(lost.heartbeat_at).isoformat(), "runs": lost.runs}
            for lost in LostWorker.objects.using(using).recent()
        ],
        "queues": summarize_queues(survey),
        "next_schedule": _find_next_schedule(using),
        "failures": [
            {
                "workflow": failed.workflow,
                "error": failed.error,
                "times": failed.times,
                "at_least": failures.is_partial,
                "last": failed.ago.total_seconds(),
                "id": failed.last,
            }
            for failed in failures.groups
        ],
    }


def _describe_problem(problem: Problem) -> str:
    runs = f"{problem.runs} run{'' if problem.runs == Tally(1) else 's'} affected"
    waited = "" if problem.waited is None else f", waiting for up to {format_age(problem.waited)}"
    affected = f"{runs}{waited}." if problem.runs.number else ""
    todo = problem.todo
    if problem.cause == Cause.PAUSED:
        todo = f"the pause lasts until `manage.py durable_queues resume {shlex.quote(str(problem.queue))}`."
    elif problem.cause == Cause.WORKFLOW_PAUSED:
        name = shlex.quote(str(problem.workflow))
        todo = f"the pause lasts until `manage.py durable_workflows resume {name}`."
    elif problem.group:
        filters = "--name {} --search {}".format(*map(shlex.quote, problem.group))
        todo += (
            f" Use `manage.py durable_runs {'accept' if problem.command == 'accept' else 'list'} {filters}`."
        )
    more = "There are more of this kind, which are not listed." if problem.has_more else ""
    return " ".join(filter(None, [problem.text, affected, capfirst(todo), more]))


def _summarize_workers(alive: Sequence[Executor], using: str) -> list[dict[str, Any]]:
    runs = WorkflowStatus.objects.using(using).filter(executor__in=[worker.pk for worker in alive])
    running = dict(runs.order_by().values_list("executor").annotate(runs=Count("*")))
    return [
        {
            "worker": str(worker),
            "running": running.get(worker.pk, 0),
            "slots": worker.slots,
            "async_slots": worker.async_slots,
            "version": worker.app_version,
            "queues": worker.queues or "all",
            "excluded_queues": worker.excluded_queues,
            "since": aware(worker.started_at).isoformat(),
        }
        for worker in sorted(alive, key=lambda worker: worker.started_at)
    ]


def _find_next_schedule(using: str) -> dict[str, str] | None:
    rows = Schedule.objects.using(using).filter(paused_at=None, problem=None, next_at__isnull=False)
    row = next(filter(is_in_code, rows.order_by("next_at").iterator()), None)
    if row is None or row.next_at is None:
        return None
    return {"schedule": row.name, "at": aware(row.next_at).isoformat()}


def _format_status(status: dict[str, Any]) -> Iterator[str]:
    now = datetime.now(UTC)
    workers = pluralize(len(status["workers"]), "worker") if status["workers"] else "no workers"
    yield f"{format_instant(now)}  {workers}"
    counts = {name: Tally(each["count"], each["at_least"]) for name, each in status["runs"].items()}
    yield (
        ", ".join(f"{count} {name.replace('-', ' ')}" for name, count in counts.items() if count != Tally(0))
        or "no runs"
    )
    yield ""
    yield from _format_problems(status["problems"])
    yield ""
    yield from format_queues(status["queues"])
    tables: dict[tuple[str, ...], list[Sequence[object]]] = {
        WORKERS: [_format_worker(worker, now) for worker in reversed(status["workers"])],
        LOST_WORKERS: [
            (lost["worker"], f"{_format_time_since(lost['last_heartbeat'], now)} ago", lost["runs"])
            for lost in status["lost_workers"]
        ],
        FAILURES: [_format_failure(failure) for failure in status["failures"]],
    }
    for heads, rows in tables.items():
        if rows:
            yield ""
            yield from table(heads, rows[:MAX_ROWS])
        if len(rows) > MAX_ROWS:
            yield f"and {len(rows) - MAX_ROWS} more, which `--format json` lists"
    if schedule := status["next_schedule"]:
        at = datetime.fromisoformat(schedule["at"])
        late = f" (overdue by {format_age(now - at)})" if now - at > OVERDUE else ""
        yield ""
        yield f"next schedule: {printable(schedule['schedule'])} at {format_instant(at)}{late}"


def _format_problems(problems: Sequence[dict[str, Any]]) -> Iterator[str]:
    if not problems:
        yield "Nothing needs attention."
    for heading, is_pause in (("Needs attention:", False), ("Paused:", True)):
        if texts := [problem["text"] for problem in problems if problem["is_pause"] == is_pause]:
            yield heading
            yield from (f"  - {printable(text)}" for text in texts)


def _format_time_since(moment: str, now: datetime) -> str:
    return format_age(now - datetime.fromisoformat(moment))


def _format_worker(worker: dict[str, Any], now: datetime) -> Sequence[object]:
    queues = worker["queues"] if isinstance(worker["queues"], str) else ", ".join(worker["queues"])
    if worker["excluded_queues"]:
        queues += f" except {', '.join(worker['excluded_queues'])}"
    uptime = _format_time_since(worker["since"], now)
    return worker["worker"], worker["running"], worker["slots"], uptime, worker["version"], queues


def _format_failure(failure: dict[str, Any]) -> Sequence[object]:
    latest = f"{format_age(timedelta(seconds=failure['last']))} ago"
    runs = Tally(failure["times"], failure["at_least"])
    return failure["workflow"], format_error_type(failure["error"]), runs, latest, failure["id"]
