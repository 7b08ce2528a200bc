"""Finds the runs that joined a queue since the last look.

The tail compares the transaction that enqueued a row with the snapshot of the last look, so a late commit and
a row of any priority is found at the next look. One tail serves all queues of a process.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from django_durable.database import statements
from django_durable.queues.cursor_positions import Arrival

Answers = Sequence[list[tuple[Any, ...]]]
FEW = 1000  # arrivals that a look expects; so few are read in index order whatever the statistics say
EVERY = 2**31 - 1
NOBODY = (0,)  # an empty list of transactions would prove the predicate of any partial index


class Snapshot(NamedTuple):
    """Which transactions were over at a moment: those below `xmax` that are not in `running`."""

    xmax: int
    running: tuple[int, ...]

    @classmethod
    def parse(cls, text: str) -> Snapshot:
        _, xmax, running = text.split(":")
        return cls(int(xmax), tuple(int(xid) for xid in running.split(",") if xid))


class NewArrivals:
    """One moment for all queues: a queue that comes later is read, by its full pass, after that moment."""

    def __init__(self, using: str) -> None:
        self.using = using
        self._queues: set[str] = set()
        self._seen: Snapshot | None = None
        self._since = ""  # since when the server had lost nothing that was over

    def start(self, queue: str) -> None:
        """Follow the queue from this moment, before its full pass."""
        if not self._queues:
            ((text, self._since),) = statements.fetch("select_snapshot", {}, self.using)
            self._seen = Snapshot.parse(text)
        self._queues.add(queue)

    def stop(self, queue: str) -> None:
        """Follow the queue no longer."""
        self._queues.discard(queue)

    def asked(self) -> list[statements.Statement]:
        """The statement that tells what became visible since the last look."""
        return self._asked(FEW)

    def take(self, answers: Answers) -> list[Arrival] | None:
        """What that is, at least; moves the moment on where that is sound.

        None: nothing before it holds. A server that crashed, behind a pooler, may have lost claims that were
        over: then rows are back.
        """
        rows = answers[0]
        if sum(row[6] or 0 for row in rows) >= FEW:
            rows = statements.fetch_all(self._asked(EVERY), self.using)[0]
        text, since = rows[0][:2]
        if since != self._since:
            return None
        self._seen = Snapshot.parse(text)
        return [Arrival(*row[2:6]) for row in rows if row[2] is not None]

    def _asked(self, most: int) -> list[statements.Statement]:
        if self._seen is None:
            raise RuntimeError("a tail is read from a moment that start() remembers")
        running = [str(xid) for xid in self._seen.running or NOBODY]
        params = {"xmax": str(self._seen.xmax), "running": running, "most": most}
        return [("select_new_arrivals", params)]
