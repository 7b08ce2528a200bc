"""Polls the table of queues, so that a worker follows changes without a restart."""

from __future__ import annotations

import logging
import math
import time
from collections.abc import Callable, Collection, Iterable
from typing import NamedTuple

from django_durable.models import Queue
from django_durable.worker.background_loop import Job
from django_durable.worker.polls_after_notices import LISTENING_INTERVAL

INTERVAL = 1.0
COLUMNS = ("name", "paused_at", "polling_interval", "worker_concurrency")

logger = logging.getLogger("django_durable.worker")


class ServedQueue(NamedTuple):
    """What a poller needs to know of a queue; the interval is seconds."""

    name: str
    interval: float
    worker_concurrency: int | None


class ServedQueues(Job):
    """The unpaused queues to poll. A failed read keeps the last set, as an empty one would stop all work."""

    name = "reading the queues"

    def __init__(
        self,
        using: str,
        interval: float,
        only: Collection[str] = (),
        exclude: Collection[str] = (),
        *,
        lease: float = math.inf,
        wake: Callable[[], None] = lambda: None,
        on_change: Callable[[], None] = lambda: None,
        is_listening: Callable[[], bool] = lambda: False,
    ) -> None:
        self.using = using
        self.interval = interval
        self.only = tuple(only)
        self.exclude = frozenset(exclude)
        self.lease = lease
        self.wake = wake
        self.on_change = on_change
        self.is_listening = is_listening
        self.queues: dict[str, ServedQueue] = {}
        self.is_read = False
        self._read_at = -math.inf
        self._is_noticed = False
        self._missing: set[str] = set()
        self._seldom: set[str] = set()

    def notice(self) -> None:
        """Read the queues again, once a second at most: the notice may be of a change to them."""
        if not self._is_noticed:
            self._is_noticed = True
            self.wake()

    def tick(self) -> float:
        if self._is_noticed and (left := self._read_at + INTERVAL - time.monotonic()) > 0:
            return left
        self._is_noticed = False
        rows = Queue.objects.using(self.using).only(*COLUMNS)
        found = {row.name: row for row in rows if self._is_served(row.name)}
        self._warn_of_missing(found)
        self._warn_of_slow_polls(found.values())
        queues = {
            name: ServedQueue(name, row.polling_interval or self.interval, row.worker_concurrency)
            for name, row in found.items()
            if row.paused_at is None
        }
        if queues != self.queues or not self.is_read:
            self.queues, self.is_read = queues, True
            self.on_change()
        self._read_at = time.monotonic()
        return LISTENING_INTERVAL if self.is_listening() else INTERVAL

    def _is_served(self, name: str) -> bool:
        return name not in self.exclude and (not self.only or name in self.only)

    def _warn_of_missing(self, found: Collection[str]) -> None:
        missing = set(self.only) - set(found) - self.exclude
        for name in sorted(missing - self._missing):
            extra = {"event": "no_such_queue", "queue": name}
            logger.warning("queue %r does not exist; it is served as soon as it does", name, extra=extra)
        self._missing = missing

    def _warn_of_slow_polls(self, rows: Iterable[Queue]) -> None:
        seldom = {row.name: row.polling_interval for row in rows if (row.polling_interval or 0) >= self.lease}
        for name in sorted(seldom.keys() - self._seldom):
            message = (
                "the polling interval of queue %r (%g s) is not below DURABLE['LEASE'] (%g s): "
                "recovered runs may wait longer than a lease for the next poll"
            )
            extra = {"event": "seldom", "queue": name}
            logger.warning(message, name, seldom[name], self.lease, extra=extra)
        self._seldom = set(seldom)
