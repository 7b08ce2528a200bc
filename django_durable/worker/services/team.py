"""Shares the job of looking for work among workers, so that it doesn't cost more as the fleet grows.

Every worker receives every notification. Workers that can do the same work form a *team*, and each
notification has a random number that puts the team in an order. The first two workers answer it. A few more
follow within a second, unless another notification about that subject arrives first. If the first worker
finds more than it can take, it calls four times as many. See "Who looks for work" in docs/claim.md.
"""

import json
import math
import random
import time
from collections.abc import Callable
from dataclasses import KW_ONLY, dataclass
from typing import NamedTuple
from uuid import UUID

from django_durable.database.notifications import FIRST_CALLED, WORKERS, Call, notify_workers
from django_durable.models import Executor
from django_durable.worker.services.base import Service, vary

LISTENING_INTERVAL = 10.0  # seconds between polls while notifications are being received
MAX_PAUSE = 0.25  # seconds; the longest that a worker waits when it has reason to expect work
BACKUP_DELAYS = (0.25, 0.5, 0.75, 1.0, 1.0, 1.0)  # seconds, for the workers next after those who are called
CALL_GROWTH = 4  # Each call is for this many times more workers than the last.
EXTRA_ANSWERS = 4  # how many notifications a worker answers uncalled when free slots seem to be scarce
PRIME = 2**61 - 1


class ResponseRole(NamedTuple):
    """A worker's part in answering a notification."""

    called: int  # how many workers of the team are answering it
    is_first: bool  # whether this one has to call more of them if it can't take all the work


ALONE = ResponseRole(1, is_first=True)  # for work that the others may not know of


@dataclass(eq=False)
class Team(Service):
    """Keeps track of the other workers that can do what this one does, and decides which of them answer.

    `traits` are the options that determine what a worker does, such as its queues. Workers needn't agree on
    who is in the team: one that is unknown to the others only adds an answer, and if a dead one is still
    known, the next in order answers.
    """

    name = "Reading the team"

    using: str
    traits: object = None
    _: KW_ONLY
    get_executor: Callable[[], UUID | None] = lambda: None
    has_free_slot: Callable[[], bool] = lambda: True

    def __post_init__(self) -> None:
        self.is_listening = False
        self._executor: UUID | None = None
        self._name: str | None = None  # as stored in the worker's `Executor` row
        self._others: list[UUID] = []
        self._has_left = False
        self._read_at = -math.inf
        self._extra_answers = 0
        self._was_backup = False

    @property
    def size(self) -> int:
        return len(self._others) + 1

    def answer(self, call: Call) -> ResponseRole | None:
        """Return this worker's part in answering a notification now, or None if that is left to others."""
        position = self._get_position(call)
        self._was_backup = position >= FIRST_CALLED
        if position >= call.workers:
            if not (self._extra_answers and self.has_free_slot()):
                return None
            self._extra_answers -= 1
        return ResponseRole(call.workers, is_first=position == 0)

    def get_backup_delay(self, call: Call) -> float:
        """Return the seconds after which to answer a notification in case those who were called are dead."""
        after_called = self._get_position(call) - call.workers
        return BACKUP_DELAYS[after_called] if 0 <= after_called < len(BACKUP_DELAYS) else math.inf

    def record_claim(self, *, fills_slots: bool) -> None:
        # If it is full now, or has got runs that were meant for others, then many others may be full or dead.
        # It saves time if the few that aren't answer without waiting to be called.
        if fills_slots or self._was_backup:
            self._extra_answers = EXTRA_ANSWERS

    def choose_rest(self) -> float:
        """Return for how many seconds to ignore timers, after another worker has handled the last one.

        That worker handles the next one too. In case it can't, the others look about eight times a second
        between them.
        """
        return random.uniform(0, MAX_PAUSE * max(self.size - FIRST_CALLED, 0))

    def notify(self) -> None:
        """Reread the team soon, because it may have changed."""
        self.wake_by(self._read_at + MAX_PAUSE)

    def leave(self) -> None:
        """Tell the others not to count on this worker any longer."""
        self._has_left = True
        self.wake()

    def tick(self) -> float:
        self._read_at = time.monotonic()
        executor = self.get_executor()
        if executor is None:
            return LISTENING_INTERVAL
        name = None if self._has_left else json.dumps([self.traits, self.is_listening])
        executors = Executor.objects.using(self.using)
        if (executor, name) != (self._executor, self._name):
            executors.filter(pk=executor).update(team=name)
            if self._others:
                notify_workers(self.using, WORKERS)
                notify_workers(self.using)  # They may not know of the timers that this worker was watching.
            self._executor = executor
            self._name = name
        others = (
            executors.none() if name is None else executors.alive().filter(team=name).exclude(pk=executor)
        )
        self._others = list(others.values_list("pk", flat=True))
        return vary(LISTENING_INTERVAL)

    def finish(self) -> None:
        if self._has_left and self._others:  # The thread has stopped before it could tell them.
            self.tick()

    def _get_position(self, call: Call) -> int:
        """Return how many workers of the team come before this one in the order of this notification."""
        if self._executor is None:
            return 0
        own = _shuffle(self._executor, call.number)
        return sum(_shuffle(other, call.number) < own for other in self._others)


def _shuffle(executor: UUID, number: int) -> int:
    """Return a worker's sort key, which is the same in every process and varies with `number`."""
    return executor.int * (number + 1) % PRIME
