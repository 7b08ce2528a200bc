"""Checks that an execution still owns its run, and that its earlier commits have not been lost.

After a failover to an asynchronous replica, a run's claim may still be valid although its latest writes are
gone. The body would then continue with results that exist only in memory. The worker may not even notice the
failover, because a pooler hides it, and so does a connection that was opened afterwards.

An execution therefore remembers evidence of its commits, called *witnesses*, and each of its writes checks
them first, in the same transaction and round trip. If one is missing, the claim is revoked. The write then
fails like that of any superseded execution, and the worker replays the run from the records that are left.

The witness of a checkpoint is its row. A write that leaves no checkpoint, such as an event that a step sets,
is witnessed by the start time of the server that committed it. A plain restart changes that time too, so the
write also counts as present if its transaction is still the last one to have locked the run's row.

A new checkpoint replaces the witnesses that it checked, because a server that has a commit also has all
earlier ones.
"""

from __future__ import annotations

import logging
import threading
import time
from collections import OrderedDict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence, Set
from typing import NamedTuple
from weakref import WeakValueDictionary

from django.db import connections

from django_durable.core.run import Fence
from django_durable.database import statements
from django_durable.database.notifications import notify_workers
from django_durable.database.statements import Rows, Statement, plain_array, text_array, uuid_array
from django_durable.exceptions import Superseded

REVOKED = (
    "The database has failed over or restarted, and recent writes of workflow %r may be lost. "
    "The run will be replayed from its remaining records."
)

# Runs statements in one transaction, and returns their rows once it has committed.
Send = Callable[[Sequence[Statement]], list[Rows]]

logger = logging.getLogger("django_durable.outages")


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
        # When the write of each unconfirmed checkpoint checked the witnesses, by step number.
        self._checked_at: dict[int, float] = {}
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
        """Add a committed write that deleted checkpoints. The earlier witnesses no longer apply."""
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


def fetch_checked(
    queries: Sequence[Statement],
    fences: Iterable[Fence],
    using: str,
    steps: Iterable[tuple[Fence, int]] = (),
    send: Send | None = None,
) -> list[Rows]:
    """Run statements that these claims guard, after revoking the claims whose commits were lost.

    `steps` are the checkpoints that the statements write. The caller must confirm each one once it is
    committed.
    """
    writes: dict[Fence, list[int]] = {fence: [] for fence in fences}
    for fence, step in steps:
        writes.setdefault(fence, []).append(step)
    mark = _build_mark(writes.keys()) if connections[using].in_atomic_block else []
    check = _build_check(writes)
    batch = [*mark, *check, *queries]
    answers = statements.fetch_all(batch, using) if send is None else send(batch)
    for (workflow_id,) in answers[len(mark)] if check else ():
        logger.warning(REVOKED, workflow_id, extra={"event": "commits_lost", "workflow_id": workflow_id})
    return answers[len(mark) + len(check) :]


def _build_mark(fences: Collection[Fence]) -> list[Statement]:
    """Build the statement that marks the open transaction as belonging to the executor of these claims.

    If the process freezes, the transaction keeps its runs locked. The mark lets recovery find and end it.
    """
    params = {
        "ids": text_array(fence.workflow_id for fence in fences),
        "tokens": uuid_array(fence.token for fence in fences),
    }
    return [("lock_executor_mark", params)]


def _build_check(writes: Mapping[Fence, Sequence[int]]) -> list[Statement]:
    """Build the statement that checks the witnesses of these executions, unless they have none."""
    expected = [
        (*fence, *witness, f"{age:.6f}")
        for fence, numbers in writes.items()
        for witness, age in track(fence).begin_write(numbers)
    ]
    if not expected:
        return []
    ids, tokens, numbers, servers, xids, ages = zip(*expected, strict=True)
    params = {
        "ids": text_array(ids),
        "tokens": uuid_array(tokens),
        "steps": plain_array(numbers),
        "servers": plain_array(servers),
        "xids": plain_array(xids),
        "ages": plain_array(ages),
    }
    return [("update_revoked_claims", params)]


def fetch_as_owner(fence: Fence, statement: str, using: str, **values: object) -> Rows:
    """Run a statement that one claim guards. It returns no rows if the execution was superseded."""
    params = {"id": fence.workflow_id, "token": fence.token, **values}
    return fetch_checked([(statement, params)], [fence], using)[0]


def lock_own_run(fence: Fence, using: str) -> tuple[int, int]:
    """Lock the run's row for the rest of the transaction, or raise Superseded.

    Return the server's start time and the transaction's id, which witness a write without a checkpoint.
    """
    rows = fetch_as_owner(fence, "lock_own_run", using)
    if not rows:
        raise Superseded(fence)
    return int(rows[0][0]), int(rows[0][1])


def still_owned(fences: Set[Fence], using: str) -> Set[Fence]:
    """Return the fences that still own their runs, without taking a lock."""
    if not fences:
        return set()
    ids = [fence.workflow_id for fence in fences]
    return fences & {Fence(*row) for row in statements.fetch("select_claim_tokens", {"ids": ids}, using)}


def free_places(fences: Set[Fence], using: str) -> Set[Fence]:
    """Stop counting cancelled runs toward their limits, now that their executions have ended.

    Return the fences whose rows are locked; the caller must try those again.
    """
    if not fences:
        return set()
    params = {
        "ids": [fence.workflow_id for fence in fences],
        "tokens": [fence.token for fence in fences],
    }
    held = {Fence(*row) for row in statements.fetch("update_places_freed", params, using)}
    notify_workers(using)
    return held
