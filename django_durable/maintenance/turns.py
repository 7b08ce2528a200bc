"""Lets the next run start when a run stops, for keys whose runs execute one at a time. See ADR 0011."""

from __future__ import annotations

import json

from django_durable.claims.usage import ClaimNumbers
from django_durable.database import statements
from django_durable.maintenance.timers import BATCH


class OldestTurns:
    """Remembers the lowest `Turn.position` in use for each key of ordered runs, so that reads skip dead rows.

    An ordered run draws a new position whenever it joins its key, and keeps it until it leaves. So the proof
    in `claims.usage` applies, with positions in place of claim numbers. It doesn't apply to the other kinds
    of keys, which a run can join with the position that it already has.
    """

    def __init__(self, using: str) -> None:
        self._numbers = ClaimNumbers(using, "durable_line_seq")
        self.server: int | None = None  # The positions are void on another, which may have lost commits.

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
        """Remember the lowest `Turn.position` that `pass_turns()` found for each key, for its next search.

        Earlier positions are forgotten if `server` is a different database server, as after a failover.
        """
        if self.server not in (None, server) or len(self._numbers.oldest.buckets) > BATCH:
            self._numbers.forget()  # Each pass sends all of them, so they must stay few.
        self.server = server
        for key, first in firsts.items():
            self._numbers.oldest.record(key, first)


def pass_turns(
    using: str, batch: int = BATCH, *, first_change: int = 0, oldest: OldestTurns | None = None
) -> int:
    """Let the next run start for each key whose runs execute one at a time and that has none executing.

    This checks up to `batch` changed `Turn` rows, and only makes the runs due. Return a count that is zero if
    there was nothing to do. Otherwise, call `enqueue_delayed` next to queue the runs.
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
