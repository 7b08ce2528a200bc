"""Lets the next run start when the previous one stops, for runs that must execute one at a time.

An example is runs with `ordered=True` and the same limit key. See ADR 0011.
"""

import json

from django_durable.claims.numbers import ClaimNumbers
from django_durable.database import statements
from django_durable.worker.maintenance.timers import BATCH


class OldestTurns:
    """Remembers where to start searching for the next `ordered=True` run of each limit key.

    This lets the query skip the dead rows that finished runs leave behind until the next vacuum.
    """

    def __init__(self, using: str) -> None:
        # A key's lowest position never decreases, because an ordered run takes a new one from this sequence
        # whenever it joins the line (claims.numbers has the same proof for claim numbers). Other kinds of
        # keys aren't tracked, because their runs can join with an old position.
        self._numbers = ClaimNumbers(using, "durable_line_seq")
        self.server: int | None = None  # where the positions were read; another server may have lost commits

    def read(self) -> dict[str, int]:
        """Return {limit key: position at which to start searching for its next `ordered=True` run}."""
        numbers = self._numbers
        numbers.forget_if_unreliable()
        if poll := numbers.build_poll():
            numbers.apply_poll(statements.fetch_all(poll, numbers.using))
        return {key: numbers.oldest.get(key) for key in numbers.oldest.buckets}

    def record(self, firsts: dict[str, int | None], server: int) -> None:
        """Remember the position of each limit key's first `ordered=True` run, for the next search."""
        # The positions are invalid on another database server, as after a failover.
        if self.server not in (None, server) or len(self._numbers.oldest.buckets) > BATCH:
            self._numbers.forget()  # Every query includes all the positions, so keep their number small.
        self.server = server
        for key, first in firsts.items():
            self._numbers.oldest.record(key, first)


def pass_turns(
    using: str, batch: int = BATCH, *, first_change: int = 0, oldest: OldestTurns | None = None
) -> int:
    """Mark the next run as due in each group of runs that execute one at a time, as with `ordered=True`.

    Return how many changed `Turn` rows were processed. If any were, call `enqueue_delayed()` next.
    """
    params = {
        "batch": batch,
        "first_change": first_change,
        "oldest": oldest and json.dumps(oldest.read()),
        "server": oldest and oldest.server,
    }
    _, [(done, firsts, server)] = statements.fetch_all([("lock_turns", {}), ("update_turns", params)], using)
    if oldest is not None:
        oldest.record(json.loads(firsts or "{}"), server)
    return int(done)
