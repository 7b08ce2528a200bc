"""Checks that an execution still owns its run, and that its earlier commits have not been lost.

After a failover to an asynchronous replica, a run's claim may still be valid although its latest writes are
gone. The workflow function would then continue with results that exist only in memory. The worker may not
even notice the failover, because a pooler hides it, and so does a connection that was opened afterwards.

The writer therefore remembers evidence of each execution's commits, called *witnesses*, and every batch
checks them first. If one is missing, the claim is revoked. The write then fails like that of any superseded
execution, and the worker replays the run from the records that are left.

The witness of a checkpoint is its row. A write that leaves no checkpoint, such as an event that a step sets,
is witnessed by the start time of the server that committed it. A plain restart changes that time too, so the
write also counts as present if its transaction is still the last one to have locked the run's row. The
crash of a single server process changes nothing, and loses nothing, because batches wait for the disk.

A new checkpoint replaces the witnesses that it checked, because a server that has a commit also has all
earlier ones.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Iterable, Mapping, Sequence, Set
from typing import NamedTuple

from django_durable.core.run import Fence
from django_durable.database import statements
from django_durable.database.statements import plain_array, text_array


class Witness(NamedTuple):
    """Evidence of a commit, which is checked later to detect whether a failover has lost that commit.

    It is either a checkpoint's step number, or the database server's start time and a transaction id.
    """

    confirmed_at: float
    step: int | None = None
    server: int | None = None
    xid: int | None = None


class Witnesses:
    """Remembers each executing run's latest commits, to detect whether a database failover loses them.

    Any thread may add to it.
    """

    def __init__(self) -> None:
        self._witnesses: dict[Fence, tuple[Witness, ...]] = {}
        self._lock = threading.Lock()

    def find(self, fences: Iterable[Fence]) -> dict[Fence, tuple[Witness, ...]]:
        """Map each fence (run id and claim token) to its remembered commits, omitting those with none."""
        known = self._witnesses
        return {fence: found for fence in fences if (found := known.get(fence))} if known else {}

    def add_step(self, fence: Fence, step: int, checked: Sequence[Witness]) -> None:
        """Remember a committed checkpoint, so that later writes can check that it still exists.

        Forget the older evidence in `checked`, which the checkpoint's own write has verified.
        """
        with self._lock:
            kept = [witness for witness in self._witnesses.get(fence, ()) if witness not in checked]
            self._witnesses[fence] = (*kept, Witness(time.monotonic(), step))

    def add_write(self, fence: Fence, server: int, xid: int) -> None:
        """Remember a commit that stored no step result, so that its loss in a failover can be detected.

        `server` is the database server's start time, and `xid` is the transaction id. This entry replaces the
        execution's earlier ones with the same `server`.
        """
        with self._lock:
            kept = [witness for witness in self._witnesses.get(fence, ()) if witness.server != server]
            self._witnesses[fence] = (*kept, Witness(time.monotonic(), None, server, xid))

    def forget(self, fence: Fence) -> None:
        if self._witnesses:
            self._witnesses.pop(fence, None)


def are_single_steps(expected: Mapping[Fence, Sequence[Witness]]) -> bool:
    """Return whether each run in `expected` has exactly one remembered commit, which stored a step result.

    If so, checking that this step's row still exists is enough to show that no failover has lost a write.
    """
    return all(len(witnesses) == 1 and witnesses[0].step is not None for witnesses in expected.values())


def build_check_params(expected: Mapping[Fence, Sequence[Witness]], *, with_ages: bool) -> dict[str, str]:
    """Build the parameters of the SQL fragment `lost_commits`, which finds commits that a failover has lost.

    Pass `with_ages` inside a longer transaction, whose snapshot may be too old to see the latest commits.
    """
    rows = [(fence.workflow_id, *witness) for fence, witnesses in expected.items() for witness in witnesses]
    ids, times, steps, servers, xids = zip(*rows, strict=True) if rows else [()] * 5
    now = time.monotonic()
    return {
        "witnesses": text_array(ids),
        "steps": plain_array(steps),
        "servers": plain_array(servers if any(servers) else ()),
        "xids": plain_array(xids if any(servers) else ()),
        "ages": plain_array([f"{now - confirmed_at:.6f}" for confirmed_at in times] if with_ages else ()),
    }


def still_owned(fences: Set[Fence], using: str) -> Set[Fence]:
    """Return the fences (run id and claim token) that are still valid. This takes no lock."""
    if not fences:
        return set()
    ids = [fence.workflow_id for fence in fences]
    return fences & {Fence(*row) for row in statements.fetch("select_claim_tokens", {"ids": ids}, using)}
