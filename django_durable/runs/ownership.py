"""Checks that a worker still owns a run, and that a database failover hasn't lost the run's earlier commits.

After a failover to an asynchronous replica, a run's claim may still be valid although its latest writes are
gone. The workflow function would then continue with results that exist only in memory. The worker may not
even notice the failover, if it uses a connection pooler or opened its connection afterwards.

The writer therefore keeps a note of each commit, called a *witness*, and every batch first checks that those
commits still exist. If one is missing, the claim is revoked and the write fails with Superseded, as if
another worker had taken over. The run is then replayed from the records that are left.

For this check, the role must be able to call pg_postmaster_start_time() or pg_current_wal_lsn().
"""

import threading
import time
from collections.abc import Iterable, Mapping, Sequence, Set
from typing import NamedTuple

from django_durable.core.run import Fence
from django_durable.database import statements
from django_durable.database.statements import plain_array, text_array


class Witness(NamedTuple):
    """A note of a commit, kept in memory so that the worker can later check that no failover has lost it."""

    confirmed_at: float
    step: int | None = None  # identifies a commit that saved a step result
    # Any other commit is identified by the database server's start time and the transaction id.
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
        """Map each of these runs to its recent commits, if it has any, to check them after a failover."""
        known = self._witnesses
        return {fence: found for fence in fences if (found := known.get(fence))} if known else {}

    def add_step(self, fence: Fence, step: int, checked: Sequence[Witness]) -> None:
        """Remember a committed step result, so that later writes can check that it still exists."""
        with self._lock:
            # Drop the commits that this write has checked. A server that has a commit also has all earlier
            # ones.
            kept = [witness for witness in self._witnesses.get(fence, ()) if witness not in checked]
            self._witnesses[fence] = (*kept, Witness(time.monotonic(), step))

    def add_write(self, fence: Fence, server: int, xid: int, checked: Sequence[Witness]) -> None:
        """Remember a commit that stored no step result, so that its loss in a failover can be detected."""
        with self._lock:
            # Keep only the latest commit for each start time of the server. Also drop those from before a
            # restart that this write has checked, because its lock on the run's row has erased their proof.
            replaced = {server, *(witness.server for witness in checked if witness.server is not None)}
            kept = [witness for witness in self._witnesses.get(fence, ()) if witness.server not in replaced]
            self._witnesses[fence] = (*kept, Witness(time.monotonic(), None, server, xid))

    def forget(self, fence: Fence) -> None:
        if self._witnesses:
            self._witnesses.pop(fence, None)


def are_single_steps(expected: Mapping[Fence, Sequence[Witness]]) -> bool:
    """Return whether checking these runs for a failover takes just one stored step result per run."""
    return all(len(witnesses) == 1 and witnesses[0].step is not None for witnesses in expected.values())


def build_check_params(expected: Mapping[Fence, Sequence[Witness]], *, with_ages: bool) -> dict[str, str]:
    """Build the parameters of the SQL fragment `lost_commits`, which finds commits lost in a failover."""
    # A commit that saved a step result is checked by looking for the step's row. Any other commit, such as an
    # event that a step sets, is checked by comparing the database server's start time. An ordinary restart
    # changes that time too, so the check also passes if the commit's transaction is still the last to have
    # locked the run's row. The crash of a single server process doesn't change the start time, but it loses
    # no writes either, because batches commit synchronously.
    rows = [(fence.workflow_id, *witness) for fence, witnesses in expected.items() for witness in witnesses]
    if not rows:
        return dict.fromkeys(("witnesses", "steps", "servers", "xids", "ages"), "{}")
    ids, times, steps, servers, xids = zip(*rows, strict=True)
    now = time.monotonic()
    return {
        "witnesses": text_array(ids),
        "steps": plain_array(steps),
        "servers": plain_array(servers if any(servers) else ()),
        "xids": plain_array(xids if any(servers) else ()),
        # A check inside an open transaction needs the ages, so that a commit too recent for the transaction's
        # snapshot isn't mistaken for a lost one.
        "ages": plain_array([f"{now - confirmed_at:.6f}" for confirmed_at in times] if with_ages else ()),
    }


def still_owned(fences: Set[Fence], using: str) -> Set[Fence]:
    """Given (run id, claim token) pairs, return those whose claim is still valid. This takes no lock."""
    if not fences:
        return set()
    ids = [fence.workflow_id for fence in fences]
    return fences & {Fence(*row) for row in statements.fetch("select_claim_tokens", {"ids": ids}, using)}
