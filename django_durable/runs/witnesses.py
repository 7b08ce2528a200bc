"""Keeps an execution from writing on top of commits that the database has lost.

After a failover to an asynchronous replica, a run's claim may still be valid although its latest writes are
gone, and the body would continue from memory. The worker need not even notice the failover: a pooler hides
it, and so does a connection that was opened afterwards.

So an execution remembers *witnesses* of its commits, and each of its writes checks them first, in the same
transaction and round trip. If one is missing, the claim is revoked. The write then fails like that of any
superseded execution, and the worker replays the run from the records that are left.

The witness of a checkpoint is its row. A write that leaves no checkpoint, such as an event that a step sets,
is witnessed by the start time of the server that committed it. A plain restart changes that time too, so the
write also counts as present if its transaction is still the last one to have locked the run's row.

A new checkpoint replaces the witnesses that it checked, because a server that has a commit also has all
earlier ones.
"""

from __future__ import annotations

import threading
import time
from collections import OrderedDict
from collections.abc import Iterable
from typing import NamedTuple
from weakref import WeakValueDictionary

from django_durable.claimed_run import Fence


class Witness(NamedTuple):
    """Evidence of a commit: either the number of a checkpoint, or the start time of a server."""

    step: int | None = None
    server: int | None = None
    xid: int | None = None  # the latest transaction on that server, if known


class Witnesses:
    """The witnesses of one execution. The branches of an async body share them across threads."""

    __slots__ = ("__weakref__", "_checked_at", "_confirmed_at", "_lock")

    def __init__(self) -> None:
        self._confirmed_at: OrderedDict[Witness, float] = OrderedDict()  # oldest first
        self._checked_at: dict[int, float] = {}  # by the number of a checkpoint that is being written
        self._lock = threading.Lock()

    def begin_write(self, steps: Iterable[int]) -> list[tuple[Witness, float]]:
        """Return the witnesses that a write of these checkpoints must check, with their ages in seconds."""
        with self._lock:
            now = time.monotonic()
            self._checked_at.update(dict.fromkeys(steps, now))
            return [(witness, now - at) for witness, at in self._confirmed_at.items()]

    def confirm_step(self, step: int) -> None:
        """Add a committed checkpoint, in place of the witnesses that its write checked."""
        with self._lock:
            checked_at = self._checked_at.pop(step, None)
            if checked_at is not None:
                while self._confirmed_at and next(iter(self._confirmed_at.values())) < checked_at:
                    self._confirmed_at.popitem(last=False)
            self._add(Witness(step=step))

    def confirm_write(self, server: int, xid: int | None = None) -> None:
        """Add a committed write that left no checkpoint, in place of earlier ones on the same server."""
        with self._lock:
            for earlier in [witness for witness in self._confirmed_at if witness.server == server]:
                del self._confirmed_at[earlier]
            self._add(Witness(server=server, xid=xid))

    def confirm_deletion(self, server: int) -> None:
        """Add a committed write that deleted checkpoints, which therefore witness nothing any more."""
        with self._lock:
            self._confirmed_at.clear()
            self._add(Witness(server=server))

    def _add(self, witness: Witness) -> None:
        self._confirmed_at[witness] = time.monotonic()
        self._confirmed_at.move_to_end(witness)


_tracked: WeakValueDictionary[Fence, Witnesses] = WeakValueDictionary()


def track(fence: Fence) -> Witnesses:
    """Return the witnesses of an execution. They are kept for as long as anything refers to them."""
    witnesses = _tracked.get(fence)
    if witnesses is None:
        witnesses = _tracked[fence] = Witnesses()
    return witnesses
