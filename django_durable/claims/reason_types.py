"""The answers to "why does it not run?": a cause, its numbers, who holds it up, and how it ends."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum

from django.utils.formats import date_format
from django.utils.timezone import is_aware, localtime
from django.utils.translation import gettext as _


class Cause(StrEnum):
    """What keeps a run from running."""

    NO_QUEUE = "no_queue"
    PAUSED = "paused"
    NO_WORKER = "no_worker"
    NO_VERSION = "no_version"
    NO_CODE = "no_code"
    LIMIT_IS_ZERO = "limit_is_zero"
    LIMIT_BLOCKS_ITSELF = "limit_blocks_itself"
    LIMIT_FULL = "limit_full"
    RATE_FULL = "rate_full"
    WORKERS_FULL = "workers_full"
    IN_LINE = "in_line"
    NEXT = "next"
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
    """One reason why a run is not running, as a sentence and as separate fields.

    `todo` says what a person has to do. If it is empty, the wait ends by itself, at `until` if that is known.
    `holders` are the ids of the runs that hold the limit, oldest first. `runs` are the ids of the runs that
    this one waits for, and `because` says why the first of them is waiting.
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
    topic: str | None = None
    holders: tuple[str, ...] = ()
    runs: tuple[str, ...] = ()
    because: tuple[Reason, ...] = ()

    @property
    def needs_you(self) -> bool:
        """Whether the wait ends only if a person acts."""
        return bool(self.todo)

    @property
    def ending(self) -> str:
        """A sentence that says how the wait ends: by an action, at a time, or by itself."""
        if self.todo:
            return _("Needs you: %(todo)s") % {"todo": self.todo}
        time = {"time": "" if self.until is None else in_full(self.until)}
        if self.cause in BY_OTHERS:
            latest = _("Ends when that comes, at %(time)s at the latest.") % time
            return latest if self.until else _("Ends when that comes.")
        return _("Ends at %(time)s.") % time if self.until else _("Ends by itself.")

    def because_of(self, run: str, because: tuple[Reason, ...]) -> Reason:
        """Return a copy that lists the awaited `run` first, with the reasons why that run waits."""
        return replace(self, runs=(run, *(other for other in self.runs if other != run)), because=because)

    def __str__(self) -> str:
        since = [_("Since %(time)s.") % {"time": in_full(self.since)}] if self.since is not None else []
        return " ".join([self.text, *since, self.ending])


BY_OTHERS = frozenset({Cause.MESSAGE, Cause.EVENT, Cause.RUN})


def in_full(instant: datetime) -> str:
    """The time of day, with the date unless that is today, in the current time zone."""
    local = localtime(instant) if is_aware(instant) else instant
    if local.date() == (localtime() if is_aware(instant) else datetime.now()).date():
        return f"{local:%H:%M:%S}"
    return f"{date_format(local, 'DATE_FORMAT')}, {local:%H:%M:%S}"
