"""The types that a worker uses to execute a run.

`Run` is the claimed run, and `Fence` identifies the worker's claim on it. `Wait` describes what the run is
waiting for, `WaitTopic` how that is stored, and `Outcome` why the worker stopped executing it.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from itertools import starmap
from typing import Any, NamedTuple
from uuid import UUID

from django_durable.core import formats
from django_durable.core.headers import FORMAT_HEADER, Headers


class Fence(NamedTuple):
    workflow_id: str
    token: UUID

    def __hash__(self) -> int:
        # Hashing only the id is cheap, because a str caches its hash. Few fences share an id.
        return hash(self.workflow_id)


MAX_LISTED = 100  # message topics that are stored with a waiting run
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


class Run(NamedTuple):
    """A run that a worker has claimed. Times are kept as the query returns them: microseconds since 1970."""

    id: str
    token: UUID
    name: str
    queue: str
    input: str
    serialization: str
    attempt: int
    max_attempts: int
    claims: int
    partition_key: str | None
    limit_key: str | None
    created_us: int
    started_us: int
    deadline_us: int | None
    parent: str | None
    headers: Headers
    rank: int
    seq: int
    has_history: bool
    executor: UUID | None = None  # the executor that claimed the run
    was_interrupted: bool = False  # whether an execution of the run has ever been cut off
    rules: int = formats.current()  # the format of the release whose rules it has
    stopped_by: str | None = None  # its stored error, if it has been waiting for other code
    has_stopping_duplicate: bool = False  # whether the code of a cancelled duplicate is still executing
    was_woken: bool = False  # whether this claim has ended a wait

    @classmethod
    def from_row(cls, row: Sequence[Any]) -> Run:
        """Build a run from a row with the columns of `fragments/claimed_run_columns`."""
        values = list(row)
        values[HEADERS_COLUMN] = Headers(row[HEADERS_COLUMN])
        return cls(*values)

    @property
    def fence(self) -> Fence:
        return Fence(self.id, self.token)

    @property
    def format_header(self) -> dict[str, int]:
        """The header to store with the hashes for a retry. A worker of 0.12.0 would repeat those calls."""
        return {FORMAT_HEADER: formats.current()} if self.rules > formats.FOUR_RULES else {}

    @property
    def crashes(self) -> int:
        """How many times the run was claimed but no outcome was recorded, as when its worker died.

        Retries and graceful shutdowns don't count. The count is reset when the run is suspended.
        """
        return self.claims - 1

    @property
    def created_at(self) -> datetime:
        return from_microseconds(self.created_us)

    @property
    def started_at(self) -> datetime:
        return from_microseconds(self.started_us)

    @property
    def deadline(self) -> datetime | None:
        return None if self.deadline_us is None else from_microseconds(self.deadline_us)


HEADERS_COLUMN = Run._fields.index("headers")


def microseconds(instant: datetime) -> int:
    """Return the exact number of microseconds since 1970."""
    return (instant - EPOCH) // timedelta(microseconds=1)


def from_microseconds(us: int) -> datetime:
    return EPOCH + timedelta(microseconds=us)


# The purposes of a wait before a step that may not begin yet.
END_OF_PAUSE = "the end of a pause"
ANOTHER_WORKER = "another worker, because this one is stopping"


class Awaited(NamedTuple):
    """What a call such as recv() waits for, apart from its timeout."""

    mailboxes: Sequence[str] = ()
    events: Sequence[tuple[str, str]] = ()  # (run id, key)
    runs: Sequence[str] = ()
    needs_all: bool = False  # whether the call waits for all of these things, instead of for the first


class WaitTopic(str):
    """What a suspended run waits for, as the columns `wait_topic` and `wait_topics` store it.

    * "message <topic>", "event <run id> <key>" and "run <run id>" each name one thing.
    * FOR_CHILDREN stands for several child runs, and FOR_SEVERAL for any other combination.
    * A sleep has no topic. Readers represent that by an empty one.

    SQL statements build and compare these strings too, so they must never change.
    """

    __slots__ = ()

    @classmethod
    def for_message(cls, mailbox: str) -> WaitTopic:
        return cls(f"message {mailbox}")

    @classmethod
    def for_event(cls, run_id: str, key: str) -> WaitTopic:
        return cls(f"event {run_id} {key}")

    @classmethod
    def for_run(cls, run_id: str) -> WaitTopic:
        return cls(f"run {run_id}")

    @property
    def mailbox(self) -> str | None:
        """The topic of the awaited message, which may be empty, or None if no message is awaited."""
        return self._read("message")

    @property
    def event(self) -> str | None:
        """The run id and the key of the awaited event, with a space between them. Both may contain spaces."""
        return self._read("event")

    @property
    def run(self) -> str | None:
        """The id of the run whose result is awaited."""
        return self._read("run")

    def is_event_of(self, run_id: str) -> bool:
        return self.startswith(self.for_event(run_id, ""))

    def _read(self, kind: str) -> str | None:
        prefix, _space, subject = self.partition(" ")
        return subject if prefix == kind else None


FOR_CHILDREN = WaitTopic("children")
FOR_SEVERAL = WaitTopic("any")


class Wait(NamedTuple):
    """The messages, events or other runs that a run is waiting for. Any one of them ends the wait.

    The wait also ends at the time `until`. If nothing else is set, it is a sleep.
    """

    until: datetime | None = None
    mailboxes: tuple[str, ...] = ()
    events: tuple[tuple[str, str], ...] = ()  # (workflow id, key)
    runs: tuple[str, ...] = ()
    children_only: bool = False
    # What the log says that the run is waiting for. It is empty for sleep() and for a timeout.
    purpose: str = ""

    @property
    def is_sleep(self) -> bool:
        return not (self.mailboxes or self.events or self.runs)

    @property
    def is_at_gate(self) -> bool:
        """Whether only a pause or a shutdown keeps the run from continuing. See `workflows.runtime.gate`."""
        return self.purpose in (END_OF_PAUSE, ANOTHER_WORKER)

    @property
    def topic(self) -> WaitTopic | None:
        """The value for the column `wait_topic`."""
        if self.is_sleep:
            return None
        if len(self.mailboxes) + len(self.events) + len(self.runs) == 1:
            return self._list_topics(self.runs)[0]
        return FOR_CHILDREN if self.children_only and not (self.mailboxes or self.events) else FOR_SEVERAL

    @property
    def topics(self) -> list[WaitTopic]:
        """The value for the column `wait_topics`, which lists what FOR_SEVERAL stands for."""
        # Child runs and messages can wake the run without being listed. Messages are listed only for display.
        runs = () if self.children_only else self.runs
        return self._list_topics(runs) if self.topic == FOR_SEVERAL else []

    def _list_topics(self, runs: Sequence[str]) -> list[WaitTopic]:
        return [
            *starmap(WaitTopic.for_event, self.events),
            *map(WaitTopic.for_run, runs),
            *map(WaitTopic.for_message, self.mailboxes[:MAX_LISTED]),
        ]

    @classmethod
    def joined(cls, waits: Sequence[Wait]) -> Wait:
        """Combine the waits of a workflow's concurrent calls into one that ends when any of them ends."""
        timers = [(wait.until, wait.purpose) for wait in waits if wait.until is not None]
        until, purpose = min(timers, default=(None, ""))
        return cls(
            until=until,
            purpose=purpose,
            mailboxes=tuple(sorted({topic for wait in waits for topic in wait.mailboxes})),
            events=tuple(sorted({event for wait in waits for event in wait.events})),
            runs=tuple(sorted({run for wait in waits for run in wait.runs})),
            children_only=all(wait.children_only or not wait.runs for wait in waits),
        )


@dataclass(frozen=True, slots=True)
class Completed:
    output: str


@dataclass(frozen=True, slots=True)
class Failed:
    """The run failed. Only the string `error` is stored. `cause` is the exception, which is logged."""

    error: str
    cause: BaseException | None = field(default=None, compare=False, repr=False)


@dataclass(frozen=True, slots=True)
class Cancelled:
    """The outcome of a workflow function that cancelled its own run.

    It isn't used when other code cancels the run, because that updates the run's row directly.
    """

    error: str


@dataclass(frozen=True, slots=True)
class Quarantined:
    error: str


@dataclass(frozen=True, slots=True)
class Deferred:
    """The outcome that tells the worker to put a run back in the queue, with a delay of `seconds`.

    This happens when the run is to be retried, has raised Snooze to postpone itself, or needs code that this
    worker lacks. Only a retry counts as a failed attempt.
    """

    seconds: float
    failures: int = 0
    forgiven: int = 0  # 1 takes back the claim, so that it doesn't count as a crash
    keeps_position: bool = False
    keeps_limits: bool = False  # whether it goes on counting toward limits, as a suspended run does
    error: str | None = None
    cause: BaseException | None = field(default=None, compare=False, repr=False)  # for the log
    is_short_sleep: bool = False  # A worker in burst mode waits for such a run instead of exiting.
    may_begin_again: bool = False  # whether to remove the mark of a task that must not be repeated

    @property
    def is_unstarted(self) -> bool:
        """Whether the worker gave the run back without starting it, for example because it lacks the code."""
        return self.keeps_position and self.forgiven > 0


@dataclass(frozen=True, slots=True)
class Waiting:
    """The outcome that tells the worker to suspend a run.

    Whatever ends `wait` sets the run's `wake_at`. Once that has passed, `Claim.add_woken()` claims it again.
    """

    wait: Wait
    is_written: bool = False


@dataclass(frozen=True, slots=True)
class Released:
    """The outcome that returns a run to its old position in the queue, as when its worker is stopping."""

    is_unstarted: bool = True


@dataclass(frozen=True, slots=True)
class NoLongerOwned:
    """The worker no longer owns the run, as after a cancel or a takeover, and must write nothing for it."""


Outcome = Completed | Failed | Cancelled | Quarantined | Deferred | Waiting | NoLongerOwned
