"""Finds and describes the limits that kept a claim from taking more runs."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from operator import attrgetter
from typing import NamedTuple

from django_durable.queues.priority_and_fairness import Ranking
from django_durable.queues.waiting_run import Candidate, limit_key_of, partition_of

NAMED = 5  # a message names this many partitions or keys, and counts the rest

_by_place = attrgetter("rank", "line")


class StoppedBy(NamedTuple):
    """The limits that stopped a plan; only `queue_ended` is set if it took every run with capacity to spare.

    `partitions` and `limit_keys` list the full ones that known rows are waiting for, in queue order.
    """

    queue_ended: bool
    slots: bool
    queue: bool
    partitions: tuple[str | None, ...]
    limit_keys: tuple[str, ...]

    @property
    def in_words(self) -> str:
        """A readable list of the limits that held runs back; empty if none did."""
        if self.queue_ended:
            return ""
        words = ["the slots of the worker"] if self.slots else []
        words += ["the limits of the queue"] if self.queue else []
        words += _named("partition", self.partitions)
        words += _named("limit key", self.limit_keys)
        return ", ".join(words)


def _named(kind: str, names: Sequence[str | None]) -> list[str]:
    if not names:
        return []
    listed = ", ".join("none" if name is None else repr(name) for name in names[:NAMED])
    more = len(names) - NAMED
    return [f"{kind}{'s' if len(names) > 1 else ''} {listed}" + (f" and {more} more" if more > 0 else "")]


def stopped_by(
    ranking: Ranking, rows: Iterable[Candidate | None], unread: Iterable[str], ended: bool
) -> StoppedBy:
    """Return the limits that stopped a ranking of `rows`; `unread` lists the groups with unread rows."""
    taken = {row.id for row in ranking.rows}
    waiting = sorted((row for row in rows if row is not None and row.id not in taken), key=_by_place)
    buckets = [(row.partition, row.limit_key) for row in waiting]
    buckets += [(partition_of(group), limit_key_of(group)) for group in unread]
    ledger = ranking.ledger
    keys = (key for _, key in buckets if key is not None and key in ledger.closed_keys)
    return StoppedBy(
        queue_ended=ended and not waiting,
        slots=ledger.slots <= 0,
        queue=ledger.queue <= 0,
        partitions=tuple(dict.fromkeys(name for name, _ in buckets if ledger.is_closed_to(name))),
        limit_keys=tuple(dict.fromkeys(keys)),
    )
