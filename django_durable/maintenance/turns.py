"""Makes runs that share a key take turns, as with `ordered=True`: when one stops, the next may start.

See ADR 0011.
"""

from __future__ import annotations

import json

from django_durable.claims.usage import ClaimNumbers
from django_durable.database import statements
from django_durable.maintenance.timers import BATCH


class OldestTurns:
    """Remembers where each key's line of `ordered=True` runs begins, so that queries can skip dead rows.

    A line begins at its lowest `Turn.position`. That number never decreases, because an ordered run takes a
    new position from a sequence whenever it joins the line (`claims.usage` has the same proof for claim
    numbers). Other kinds of keys aren't tracked, because their runs can join with an old position.
    """

    def __init__(self, using: str) -> None:
        self._numbers = ClaimNumbers(using, "durable_line_seq")
        self.server: int | None = None  # where the positions were read; another server may have lost commits

    def read(self) -> dict[str, int]:
        """Return the lowest possible place in line (`Turn.position`) for each key of ordered runs.

        `pass_turns()` searches for a key's next run from there, which skips the dead rows of earlier runs.
        """
        numbers = self._numbers
        numbers.forget_if_unreliable()
        if poll := numbers.build_poll():
            numbers.apply_poll(statements.fetch_all(poll, numbers.using))
        return {key: numbers.oldest.get(key) for key in numbers.oldest.buckets}

    def record(self, firsts: dict[str, int | None], server: int) -> None:
        """Remember the position of each key's first ordered run, so that the next search can start there.

        `firsts` maps keys to the lowest `Turn.position` that `pass_turns()` found. If `server` isn't the same
        database server as last time, as after a failover, all previously stored positions are discarded.
        """
        if self.server not in (None, server) or len(self._numbers.oldest.buckets) > BATCH:
            self._numbers.forget()  # Every query includes all the positions, so keep their number small.
        self.server = server
        for key, first in firsts.items():
            self._numbers.oldest.record(key, first)


def pass_turns(
    using: str, batch: int = BATCH, *, first_change: int = 0, oldest: OldestTurns | None = None
) -> int:
    """Let the next run start for each key whose previous run has stopped, as with `ordered=True`.

    Runs that share such a key execute one at a time. Only keys whose `Turn` rows have changed are checked, up
    to `batch` changes. Return the number of changes handled. If it isn't zero, call `enqueue_delayed()` next
    to queue the runs, because this only marks them as due.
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
