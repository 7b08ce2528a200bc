"""Orders the waits and timers of an async workflow that are all over by the time its run wakes up.

A run may wake late, as during a deploy. If both a message and a deadline have come by then, the earlier one
must win. So the waits are postponed after the replay, and end in the order of the times at which they did.
"""

import asyncio
import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial

from asgiref.sync import sync_to_async

from django_durable.core.record_names import ENQUEUE, SLEEP, TIMERS
from django_durable.core.run import Awaited
from django_durable.database import statements
from django_durable.database.retry import retry_on_outage
from django_durable.database.statements import text_array
from django_durable.workflows.concurrency.branches import Branches
from django_durable.workflows.concurrency.journal import AsyncJournal
from django_durable.workflows.concurrency.timers import Timers

Subject = tuple[str, str, str]  # "message", "event" or "result"; the id of a run; a topic or key


@dataclass(slots=True, eq=False)
class PostponedWait:
    subjects: list[Subject]
    needs_all: bool
    deadline: float  # infinite unless the call is a sleep or has a timeout that has passed
    released: asyncio.Future[None]


class WakeOrder:
    """Holds back the waits of a woken run for as long as an earlier timer has yet to fire, and vice versa."""

    def __init__(
        self, journal: AsyncJournal, branches: Branches, timers: Timers, schedule: Callable[[], None]
    ) -> None:
        self._journal = journal
        self._branches = branches
        self._timers = timers
        self._schedule = schedule
        self._postponed: dict[int, PostponedWait] = {}  # by step number
        self._ending: set[int] = set()  # the released waits whose results have yet to be delivered
        self._times: dict[Subject, float] = {}  # infinite for what hasn't happened yet
        self._is_reading = False
        # Whether any timer or sleep may still turn out to be overdue.
        self.is_active = bool(journal.history or journal.history.timers)

    async def hold(self, numbers: Sequence[int], awaited: Awaited) -> None:
        """Wait until it is this call's turn to look for what it awaits. Call `leave()` once it has."""
        journal = self._journal
        rows = [journal.history[number] for number in numbers if number in journal.history]
        runs = [*awaited.runs, *(row.child for row in rows if row.name == ENQUEUE and row.child)]
        subjects = [
            *(("message", journal.run.id, topic) for topic in awaited.mailboxes),
            *(("event", run_id, key) for run_id, key in awaited.events),
            *(("result", run_id, "") for run_id in runs if statements.is_storable(run_id)),
        ]
        now = journal.estimate_time()
        deadlines = [float(row.output or 0) for row in rows if row.name == SLEEP or row.name in TIMERS]
        deadline = min((each for each in deadlines if each <= now), default=math.inf)
        released = asyncio.get_running_loop().create_future()
        self._postponed[numbers[0]] = PostponedWait(subjects, awaited.needs_all, deadline, released)
        self._schedule()
        await released

    def leave(self, number: int) -> None:
        """Let later waits and timers go ahead, because this call has ended or has to wait after all."""
        if number in self._postponed or number in self._ending:
            self._postponed.pop(number, None)
            self._ending.discard(number)
            self._schedule()

    def leave_all(self) -> None:
        for number in list(self._ending):
            self.leave(number)

    def advance(self) -> bool:
        """Release the earliest waits or timer, if it is their turn. Return whether anything was released."""
        if self._ending or self._is_reading:
            return False
        overdue = self._timers.overdue
        first_deadline = min(
            [math.inf, *overdue.values(), *(each.deadline for each in self._postponed.values())]
        )
        if first_deadline == math.inf or self._journal.stop.is_ending:
            self.is_active = False
            return self._release(list(self._postponed), must_end=False)
        if (
            unknown := {each for wait in self._postponed.values() for each in wait.subjects}
            - self._times.keys()
        ):
            self._is_reading = True
            self._branches.start_background(self._read_times(list(unknown)))
            return False
        if earlier := [
            key for key, wait in self._postponed.items() if self._get_time(wait) <= first_deadline
        ]:
            return self._release(earlier)
        if expired := [key for key, wait in self._postponed.items() if wait.deadline == first_deadline]:
            return self._release(expired[:1])
        self._timers.expire_overdue(min(overdue, key=overdue.__getitem__))
        return True

    def _get_time(self, wait: PostponedWait) -> float:
        choose = max if wait.needs_all else min
        return choose((self._times[subject] for subject in wait.subjects), default=math.inf)

    def _release(self, numbers: Sequence[int], *, must_end: bool = True) -> bool:
        for number in numbers:
            wait = self._postponed.pop(number)
            if not wait.released.done():
                wait.released.set_result(None)
            if must_end:
                self._ending.add(number)
            for subject in wait.subjects:
                if subject[0] == "message":  # The next message on this topic has another time.
                    self._times.pop(subject, None)
        if numbers:
            self._schedule()
        return bool(numbers)

    async def _read_times(self, subjects: list[Subject]) -> None:
        kinds, runs, keys = map(text_array, zip(*subjects, strict=True))
        using = self._journal.host.writer.using
        params = {"kinds": kinds, "runs": runs, "keys": keys}
        read = partial(statements.fetch, "select_wait_ends", params, using)
        try:
            rows = await sync_to_async(retry_on_outage)(read, using)
        finally:
            self._is_reading = False
            self._schedule()
        for subject, (instant,) in zip(subjects, rows, strict=True):
            self._times[subject] = math.inf if instant is None else instant
