"""What a claim reads of a waiting run: just enough to rank it."""

from __future__ import annotations

from typing import NamedTuple

# (rank, line): where a row stands in the line of its queue; smaller is nearer the head.
Position = tuple[int, int]

# These lie beyond every rank of a smallint priority, but still fit an SQL integer in a row comparison.
HEAD: Position = (-(1 << 30), 0)
END: Position = (1 << 30, 0)

# The prefixes of group names; each must be two characters long.
PARTITION, LIMIT_KEY = "p:", "k:"


class Candidate(NamedTuple):
    """One row of a window: `rank` is the negated priority, `line` its unique number within the queue."""

    id: str
    rank: int
    line: int
    partition: str | None = None
    limit_key: str | None = None

    @property
    def position(self) -> Position:
        return self.rank, self.line

    @property
    def group(self) -> str:
        return group_of(self.partition, self.limit_key)


def group_of(partition: str | None, limit_key: str | None) -> str:
    """Return the name of a row's fairness group; the prefix tells partition 'a' from limit key 'a'."""
    if partition is not None:
        return PARTITION + partition
    return "" if limit_key is None else LIMIT_KEY + limit_key


def partition_of(group: str) -> str | None:
    """Return the partition that all rows of a group share, or None if they have none."""
    return group[2:] if group[:2] == PARTITION else None


def limit_key_of(group: str) -> str | None:
    """Return the limit key that all rows of a group share, or None if they may differ or have none."""
    return group[2:] if group[:2] == LIMIT_KEY else None
