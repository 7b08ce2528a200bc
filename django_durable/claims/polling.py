"""Polls all queues for work in one round trip."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from django_durable.claims.cursors import Cursors, Stopwatch
from django_durable.claims.usage import UrgentElsewhere
from django_durable.database import statements
from django_durable.planner.limits import QueueLimits

# A round ends at this many groups, because every claim has to go through all remembered groups.
MOST_GROUPS = 1000


class ServedGroups:
    """The groups of a fair queue that have had their turn in the current round."""

    def __init__(self) -> None:
        self.groups: set[str] = set()

    def note(self, turns: Iterable[str]) -> None:
        """Record the groups that got turns, in order; a group's second turn starts a new round."""
        groups = self.groups.copy()
        for group in turns:
            if group in groups or len(groups) >= MOST_GROUPS:
                groups.clear()
            groups.add(group)
        self.groups = groups


class QueueHints:
    """Cached hints about queues. A claim rereads, in its own transaction, whatever it needs to be correct."""

    def __init__(self, using: str) -> None:
        self.using = using
        self.limits: dict[str, QueueLimits] = {}
        self.elsewhere = UrgentElsewhere()
        self.served: dict[str, ServedGroups] = {}
        self.yielded: set[str] = set()  # queues that the last claim left to peers
        self.keyed: set[str] = set()  # queues whose last claim saw keys that have a limit
        # The queues that have woken runs. This is None until the first poll, and every claim then looks for
        # woken runs.
        self.woken: set[str] | None = None
        self.wakes: dict[str, float] = {}  # seconds until each queue's next run wakes, as of the last poll

    def of(self, queue: str) -> QueueLimits | None:
        """Return the queue's limits from the cache or the database; None if there is no such queue."""
        return self.limits.get(queue) or self._read(queue)

    def counts(self, queue: str) -> bool:
        """Return whether the cached limits require a claim to count the runs in flight."""
        return queue in self.limits and self.limits[queue].counts

    def is_paused(self, queue: str) -> bool:
        return queue in self.limits and self.limits[queue].paused

    def note_claim(self, queue: str, *, yields: bool, keyed: bool) -> None:
        (self.yielded.add if yields else self.yielded.discard)(queue)
        (self.keyed.add if keyed else self.keyed.discard)(queue)

    def may_have_woken(self, queue: str) -> bool:
        return self.woken is None or queue in self.woken

    def expect_woken(self, queue: str) -> None:
        if self.woken is not None:
            self.woken.add(queue)

    def forget_woken(self, queue: str) -> None:
        if self.woken is not None:
            self.woken.discard(queue)

    def note_wakes(self, queues: Sequence[str], wakes: Mapping[str, tuple[float, float | None]]) -> set[str]:
        """Record the wake times of a poll; return the queues that have a woken run which is due."""
        due = {queue for queue, (seconds, _) in wakes.items() if seconds <= 0}
        to_come = {queue: later if queue in due else seconds for queue, (seconds, later) in wakes.items()}
        self.wakes = {queue: seconds for queue, seconds in to_come.items() if seconds is not None}
        self.woken = (self.woken or set()).difference(queues) | due
        return due

    def _read(self, queue: str) -> QueueLimits | None:
        rows = statements.fetch("select_queue_limits", {"queue": queue}, self.using)
        if not rows:
            return None
        self.limits[queue] = limits = QueueLimits(*rows[0])
        return limits


class PollResult(NamedTuple):
    """The result of one poll, by queue.

    * `wakes`: seconds until the first waiting run wakes (0 or less if it is due), and until the first run
      that is not yet due wakes.
    * `in_line`: the limits of the queues that were read from the front and have queued runs.
    * `after_cursors`: the queues that may have runs according to their cursors, or whose cursors are not
      built yet.
    """

    wakes: Mapping[str, tuple[float, float | None]]
    in_line: Mapping[str, QueueLimits]
    after_cursors: set[str]


def poll(queues: Sequence[str], ready: Mapping[str, Any], cursors: Cursors, using: str) -> PollResult:
    """Poll the queues for work; for queues that use cursors, read only the new arrivals."""
    with_cursors = {queue for queue in queues if cursors.is_used_for(queue)}
    from_front = [queue for queue in queues if queue not in with_cursors]
    arrivals = cursors.queries() if with_cursors else []
    queries: list[statements.Statement] = [
        ("select_next_wake_times", {"queues": list(queues), **ready}),
        *arrivals,
    ]
    if from_front:
        queries.append(("select_queues_with_work", {"queues": from_front, **ready}))
    stopwatch = Stopwatch()
    wakes, *answers = statements.fetch_all(queries, using)
    elapsed = stopwatch.seconds
    lines = answers.pop() if from_front else []
    for queue in from_front:
        cursors.note_front_read(queue, elapsed / len(from_front), "poll")
    known = cursors.note_poll(answers) if with_cursors else set()
    return PollResult(
        wakes={queue: (seconds, later) for queue, seconds, later in wakes},
        in_line={queue: QueueLimits(*limits) for queue, *limits in lines},
        after_cursors={queue for queue in with_cursors if queue in known or not cursors.knows(queue)},
    )
