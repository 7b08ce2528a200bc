"""The types that a worker uses to execute a run.

`Run` is the claimed run, and `Fence` identifies the worker's claim on it. `Wait` describes what the run is
waiting for, and `Outcome` why the worker stopped executing it.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID

from django_durable.core.headers import Headers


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
    is_lenient: bool = False  # whether it began before 0.12.0, and may finish without that version's rules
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
    def topic(self) -> str | None:
        """A string that names what the run waits for.

        * For a single run, event or message, it is a name such as "run <id>".
        * For several child runs, it is "children".
        * For any other combination, it is "any".
        * For a sleep, it is None.
        """
        if self.is_sleep:
            return None
        topics = [*(f"message {topic}" for topic in self.mailboxes), *self._of_others]
        if len(topics) > 1:
            only_children = self.children_only and not (self.mailboxes or self.events)
            return "children" if only_children else "any"
        return topics[0]

    @property
    def topics(self) -> list[str]:
        """Names such as "run <id>" for what the run is waiting for, if a single `topic` can't express it."""
        if self.topic != "any":
            return []
        # Child runs and messages can wake the run without being listed. Messages are listed only for display.
        messages = [f"message {topic}" for topic in self.mailboxes[:MAX_LISTED]]
        return [*(self._of_events if self.children_only else self._of_others), *messages]

    @property
    def _of_others(self) -> list[str]:
        return [*self._of_events, *(f"run {workflow_id}" for workflow_id in self.runs)]

    @property
    def _of_events(self) -> list[str]:
        return [f"event {workflow_id} {key}" for workflow_id, key in self.events]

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
    """The outcome that tells the worker to suspend a run. The run is claimed again when `wait` ends."""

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
