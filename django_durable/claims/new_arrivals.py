"""Finds the runs that joined a queue since the last poll.

The query compares the transaction that enqueued a row with the snapshot of the last poll. So the next poll
finds a row of any priority, even if it was committed late. One query serves all queues of a process.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from django_durable.database import statements
from django_durable.queues.cursor_positions import Arrival

ResultSets = Sequence[list[tuple[Any, ...]]]
EXPECTED_ARRIVALS = 1000  # per poll; so few are read in index order whatever the statistics say
NO_LIMIT = 2**31 - 1
DUMMY_IDS = (0,)  # a dummy id: with an empty list, PostgreSQL could choose any partial index


class Snapshot(NamedTuple):
    """A PostgreSQL snapshot: the transactions below `xmax` have ended, except those in `running`."""

    xmax: int
    running: tuple[int, ...]

    @classmethod
    def parse(cls, text: str) -> Snapshot:
        _, xmax, running = text.split(":")
        return cls(int(xmax), tuple(int(xid) for xid in running.split(",") if xid))


class NewArrivals:
    """Polls for new rows since one snapshot, which all queues share.

    A queue that is added later misses nothing, because its full pass runs after that snapshot.
    """

    def __init__(self, using: str) -> None:
        self.using = using
        self._queues: set[str] = set()
        self._seen: Snapshot | None = None
        self._since = ""  # the server has lost no committed transaction since then

    def start(self, queue: str) -> None:
        """Start tracking the queue; call this before its full pass."""
        if not self._queues:
            ((text, self._since),) = statements.fetch("select_snapshot", {}, self.using)
            self._seen = Snapshot.parse(text)
        self._queues.add(queue)

    def stop(self, queue: str) -> None:
        self._queues.discard(queue)

    def queries(self) -> list[statements.Statement]:
        """Return the statement that finds the rows which became visible since the last poll."""
        return self._queries(EXPECTED_ARRIVALS)

    def take(self, answers: ResultSets) -> list[Arrival] | None:
        """Return at least all new rows, given the results of `queries`, and advance the snapshot.

        Returns None if the cursors are no longer valid: a server that crashed behind a pooler may have lost
        committed claims, which puts their rows back in the queue.
        """
        rows = answers[0]
        if sum(row[6] or 0 for row in rows) >= EXPECTED_ARRIVALS:
            rows = statements.fetch_all(self._queries(NO_LIMIT), self.using)[0]
        text, since = rows[0][:2]
        if since != self._since:
            return None
        self._seen = Snapshot.parse(text)
        return [Arrival(*row[2:6]) for row in rows if row[2] is not None]

    def _queries(self, most: int) -> list[statements.Statement]:
        if self._seen is None:
            raise RuntimeError("call start() before reading new arrivals")
        running = [str(xid) for xid in self._seen.running or DUMMY_IDS]
        params = {"xmax": str(self._seen.xmax), "running": running, "most": most}
        return [("select_new_arrivals", params)]
