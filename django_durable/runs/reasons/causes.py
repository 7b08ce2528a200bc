"""Defines the reasons why a run is not running, and finds the workers that could execute it."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Any

from django.utils.formats import date_format
from django.utils.timezone import localtime
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from django_durable.core.durations import in_words
from django_durable.core.states import RETRYING, TIMED_OUT, Status
from django_durable.database import routing
from django_durable.database.statements import ClockTimestamp, aware
from django_durable.models import Executor, WorkflowStatus
from django_durable.models.executor import get_latest_version
lazy from django_durable.claims.identity import WorkerIdentity
lazy from django_durable.payloads.errors import summary

NAMED = 3  # the maximum number of versions that a message lists


class Cause(StrEnum):
    """What keeps a run from running."""

    NO_QUEUE = "no_queue"
    PAUSED = "paused"
    WORKFLOW_PAUSED = "workflow_paused"
    NO_WORKER = "no_worker"
    NO_VERSION = "no_version"
    NO_CODE = "no_code"
    LIMIT_IS_ZERO = "limit_is_zero"
    LIMIT_BLOCKS_ITSELF = "limit_blocks_itself"
    LIMIT_FULL = "limit_full"
    RATE_FULL = "rate_full"
    LIMIT_HELD = "limit_held"
    WORKERS_FULL = "workers_full"
    IN_LINE = "in_line"
    NEXT = "next"
    TURN = "turn"
    DELAYED = "delayed"
    RETRY = "retry"
    SLEEPING = "sleeping"
    MESSAGE = "message"
    EVENT = "event"
    RUN = "run"
    WORKER_SILENT = "worker_silent"
    EXPIRED = "expired"


@dataclass(frozen=True, slots=True, kw_only=True)
class Reason:
    """One reason why a run is waiting. `str(reason)` describes it in full.

    Attributes:
        cause: The kind of reason, as a `Cause`.
        text: The reason as a sentence.
        needs_you: Whether the wait ends only if a person acts.
        todo: What that person has to do.
        until: When the wait ends by itself, if that is known.
        holders: The ids of the runs that use up a concurrency limit, oldest first.
        runs: The ids of the runs that this one waits for.
        because: The reasons why the first of `runs` is itself waiting.
    """

    cause: Cause
    text: str
    todo: str = ""
    since: datetime | None = None
    until: datetime | None = None
    used: int | None = None
    limit: int | None = None
    queue: str | None = None
    limit_key: str | None = None
    workflow: str | None = None  # the name that is paused
    topic: str | None = None
    error: str | None = None  # for a retry or missing code, the class name of the last error
    holders: tuple[str, ...] = ()
    runs: tuple[str, ...] = ()
    because: tuple[Reason, ...] = ()

    @property
    def needs_you(self) -> bool:
        """Whether the wait ends only if a person acts."""
        return bool(self.todo)

    @property
    def ending(self) -> str:
        """A sentence that says when the wait ends, or what a person must do to end it.

        It is empty if the run waits for a message or for other runs, with no timeout.
        """
        if self.cause in PAUSES:
            return _("Runs wait until the pause is ended.")
        if self.todo:
            return _("Needs attention: %(todo)s") % {"todo": self.todo}
        time = {"time": "" if self.until is None else format_time(self.until)}
        if self.cause in BY_OTHERS:
            return _("Stops waiting at %(time)s at the latest.") % time if self.until else ""
        if self.until and self.cause == Cause.RETRY:
            return _("Next attempt at %(time)s.") % time
        if self.until and self.cause == Cause.RATE_FULL:
            return _("Next start at %(time)s.") % time
        if self.until and self.cause == Cause.WORKER_SILENT:
            return _("Its lease expires at %(time)s.") % time
        return _("No action needed.")

    def __str__(self) -> str:
        return describe_reason(self, [self])


def get_ending(reason: Reason, reasons: Sequence[Reason]) -> str:
    """Return the ending of one of a run's reasons, unless it would deny that another one needs attention."""
    is_misleading = reason.ending == _("No action needed.") and any(each.needs_you for each in reasons)
    return "" if is_misleading else reason.ending


def describe_reason(reason: Reason, reasons: Sequence[Reason]) -> str:
    since = _("Since %(time)s.") % {"time": format_time(reason.since)} if reason.since else ""
    return " ".join(filter(None, [reason.text, since, get_ending(reason, reasons)]))


# Somebody chose these waits, so they are not shown as faults, although only a person can end them.
PAUSES = frozenset({Cause.PAUSED, Cause.WORKFLOW_PAUSED})
# These waits depend on a message or on other runs, so nothing guarantees that they end.
BY_OTHERS = frozenset(
    {Cause.MESSAGE, Cause.EVENT, Cause.RUN, Cause.TURN, Cause.LIMIT_FULL, Cause.WORKERS_FULL, Cause.IN_LINE}
)


def format_time(instant: datetime) -> str:
    """Format a time in the current time zone, and name the zone. Include the date unless it is today."""
    local = localtime(aware(instant))
    time = f"{local:%H:%M:%S %Z}"
    return time if local.date() == datetime.now(local.tzinfo).date() else f"{date_format(local)}, {time}"


def format_rate(count: int, period: timedelta) -> str:
    """Format a rate, such as "10 per hour" or "10 per 15 min"."""
    units = {1: _("second"), 60: _("minute"), 3600: _("hour"), 86_400: _("day")}
    unit = next((name for seconds, name in units.items() if seconds == period.total_seconds()), None)
    return _("%(count)s per %(period)s") % {"count": count, "period": unit or in_words(period)}


def format_error_type(path: str | None) -> str:
    """Return the class name from an exception's import path, such as "Declined" for "shop:Declined"."""
    return (path or "").rpartition(":")[2].rpartition(".")[2]


def has_timed_out(run: WorkflowStatus) -> bool:
    """Return whether the run was cancelled after its deadline had passed."""
    if run.status != Status.CANCELLED or run.deadline is None or run.completed_at is None:
        return False
    return run.deadline <= run.completed_at


def get_label(run: WorkflowStatus, reasons: Sequence[Reason]) -> str:
    """Return the status to display, given why the run waits: TIMED_OUT, RETRYING or its stored status."""
    if has_timed_out(run):
        return TIMED_OUT
    is_retrying = any(reason.cause == Cause.RETRY for reason in reasons)
    return RETRYING if is_retrying else str(run.status)


def describe_cancellation(run: WorkflowStatus, error: str | None) -> str:
    """Return a message that says why a run was cancelled, including any reason in its stored `error`."""
    if has_timed_out(run):
        if run.timeout is None:
            return _("Timed out at its deadline")
        return _("Timed out after %(duration)s") % {"duration": in_words(run.timeout)}
    reason = summary(error).message.partition(" was cancelled: ")[2] if error else ""
    if reason == "expired":
        return _("Expired before it started")
    if reason.startswith("cancelled "):  # as in "cancelled in the admin by ann"
        return reason[0].upper() + reason[1:]
    return _("Cancelled: %(reason)s") % {"reason": reason} if reason else _("Cancelled")


def describe_crashes(claims: int, last_event: object) -> str:
    """Return a message that says how many times a quarantined run lost its worker."""
    # If a worker quarantined the run instead of recovery, its claim was counted although it did not crash.
    count = claims - (last_event != "park")
    return ngettext("Lost its worker %(count)s time", "Lost its worker %(count)s times", count) % {
        "count": count
    }


class AbleWorkers:
    """Finds the live workers that could execute a run, or explains why there are none.

    The registered workers are read once, when the instance is created.
    """

    def __init__(self, using: str) -> None:
        self.using = using
        workers: list[Any] = list(
            Executor.objects.using(using).defer("steps").annotate(clock=ClockTimestamp())
        )
        self.registered = {worker.pk: worker for worker in workers}
        self.with_lease = [worker for worker in workers if worker.lease_expires_at > worker.clock]
        self.alive = [worker for worker in self.with_lease if worker.is_worker]
        self.newest = get_latest_version(using)

    def serving(self, queue: str) -> list[Executor]:
        return [worker for worker in self.alive if worker.serves(queue)]

    def missing(self, run: WorkflowStatus) -> Reason | None:
        """Return why no live worker could claim the run, or None if one could."""
        if self.able(run):
            return None
        serving = self.serving(run.queue)
        return self._report_wrong_version(run, serving) if serving else self.report_no_worker(run.queue)

    def able(self, run: WorkflowStatus) -> list[Executor]:
        """Return the live workers that could claim the run if they had a free slot."""
        return [
            worker for worker in self.serving(run.queue) if self._identity(worker).may_start(run.app_version)
        ]

    def have(self, version: str, queue: str) -> bool:
        """Return whether a live worker serves the queue and accepts runs of this version."""
        return any(self._identity(worker).may_start(version) for worker in self.serving(queue))

    def _identity(self, worker: Executor) -> WorkerIdentity:
        return WorkerIdentity(worker.id, worker.app_version, self.newest in (None, worker.app_version))

    def report_no_worker(self, queue: str | None) -> Reason:
        """Return a `Reason` which says that no live worker serves this queue, and how to fix that."""
        if self.alive:
            text = _("No worker serves queue '%(queue)s'.") % {"queue": queue}
            todo = _("start a worker for this queue.")
        else:
            text = _("No worker is alive.")
            todo = _("start a worker with manage.py run_queues.")
            if self.using != routing.main():
                todo = todo.replace("run_queues", f"run_queues --database {self.using}")
        return Reason(cause=Cause.NO_WORKER, text=text, todo=todo, queue=queue)

    def _report_wrong_version(self, run: WorkflowStatus, serving: Sequence[Executor]) -> Reason:
        wanted = run.app_version or self.newest
        counted = Counter(worker.app_version for worker in serving).most_common(NAMED)
        there = ", ".join(
            ngettext("%(count)s has %(version)s", "%(count)s have %(version)s", count)
            % {"count": count, "version": version}
            for version, count in counted
        )
        return Reason(
            cause=Cause.NO_VERSION,
            text=_("No worker for this queue has version %(wanted)s (%(there)s).")
            % {"wanted": wanted, "there": there},
            todo=_("start a worker with that version, or fork the run to another version."),
            queue=run.queue,
        )
