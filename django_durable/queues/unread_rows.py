"""Tracks how far a queue was read, and so where its unread runs can be.

A *bucket* of a row is its limit key, partition or group. While windows are read, an unread row stands after
the cursor, or after the position from which one of its buckets was excluded. Once the directory lists every
group, an unread row stands after the position noted for its group, or after the position from which its limit
key was excluded.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from django_durable.queues.free_capacity import FullAtStart
from django_durable.queues.waiting_run import END, HEAD, Candidate, Position, limit_key_of, partition_of


class Exclusions(NamedTuple):
    """Buckets to leave out of a read, by name; the partition None is all rows without one."""

    keys: list[str]
    partitions: list[str | None]
    groups: list[str]

    @property
    def by_kind(self) -> list[list[Any]]:
        return [*self]


class LeftOut(NamedTuple):
    """Maps each excluded bucket to the position from which its rows were not read."""

    keys: dict[str, Position]
    partitions: dict[str | None, Position]
    groups: dict[str, Position]

    @property
    def by_kind(self) -> list[dict[Any, Position]]:
        return [*self]


class ReadProgress:
    """Tracks the cursor of one claim and the buckets that its reads exclude.

    `full` holds the buckets that are full from the start, `left_out` those that the plan so far rules out.
    """

    __slots__ = ("_positions", "cursor", "full", "left_out", "passes", "unread")

    def __init__(self) -> None:
        self.cursor = HEAD
        self.full = LeftOut({}, {}, {})
        self.left_out = LeftOut({}, {}, {})
        self.passes = 1
        self.unread: dict[str, Position] | None = None
        self._positions: dict[str, Position] = {}

    @property
    def exclusions(self) -> Exclusions:
        """The buckets that the next read excludes; a read of single groups excludes only full keys."""
        if self.unread is not None:
            return Exclusions([*self.full.keys], [], [])
        keys, partitions, groups = self.left_out
        return Exclusions([*self.full.keys, *keys], [*self.full.partitions, *partitions], [*groups])

    @property
    def has_ended(self) -> bool:
        """Whether every row has been read, including the rows of excluded buckets."""
        starts = [[self.cursor], *(out.values() for out in (*self.full, *self.left_out))]
        starts += [self.unread.values()] if self.unread is not None else []
        return all(position == END for positions in starts for position in positions)

    def advance(self, rows: Sequence[Candidate], ended: bool, reached: Position | None = None) -> None:
        """Move the cursor past a window that was read."""
        if ended:
            self.cursor = END
        elif reached is not None:
            self.cursor = max(self.cursor, reached)
        elif rows:
            self.cursor = max(self.cursor, rows[-1].position)

    def advance_group(self, group: str, rows: Sequence[Candidate], ended: bool) -> None:
        """Move a group's position past the rows that were read from it."""
        if self.unread is None:
            raise ValueError(f"group {group!r} was read on its own before a directory had named all groups")
        if ended:
            self.unread[group] = END
        elif rows:
            self.unread[group] = max(self.unread[group], rows[-1].position)

    def leave_out(self, names: Exclusions) -> None:
        """Exclude buckets from the cursor on; one that is already excluded keeps its position."""
        for left_out, new in zip(self.left_out.by_kind, names.by_kind, strict=True):
            left_out.update(dict.fromkeys([name for name in new if name not in left_out], self.cursor))

    def recount(self, full: FullAtStart) -> None:
        """Update the full buckets; one that regained capacity stays excluded while the plan allows."""
        self._exclude_full(self.full.keys, self.left_out.keys, full.keys.keys())
        if self.unread is None:
            self._exclude_full(self.full.partitions, self.left_out.partitions, full.partitions.keys())

    def lift(self, names: Exclusions) -> None:
        """Stop excluding these buckets, and start a new pass where the first of them was excluded."""
        self.passes += 1
        for kind, lifted in enumerate(names.by_kind):
            positions = {name: self.left_out.by_kind[kind].pop(name) for name in lifted}
            if positions and self.unread is None:
                self._pull_back_windows(kind, min(positions.values()))
            elif positions and self.unread is not None:
                self._pull_back_groups(self.unread, positions)

    def note_directory(self, positions: Mapping[str, Position], complete: bool) -> None:
        self._positions.update(positions)
        if complete and self.unread is None:
            self.unread = self._starts()
            for left_out in (self.full, self.left_out):
                left_out.partitions.clear()
                left_out.groups.clear()
            self.cursor = END
            self._pull_back_full(min(self.unread.values(), default=END))

    def _starts(self) -> dict[str, Position]:
        groups = self.left_out.groups
        partitions = {**self.left_out.partitions, **self.full.partitions}
        cursor = self.cursor
        if not (groups or partitions):
            return {group: max(cursor, (rank, line - 1)) for group, (rank, line) in self._positions.items()}
        starts = {}
        for group, first in self._positions.items():
            behind = min(cursor, groups.get(group, END), partitions.get(partition_of(group), END))
            starts[group] = max(behind, _before(first))
        return starts

    def _exclude_full(self, full: dict[Any, Position], left_out: dict[Any, Position], names: Any) -> None:
        start = self.cursor if self.unread is None else min(self.unread.values(), default=END)
        for name in names - full.keys():
            full[name] = min(left_out.pop(name, start), start)
        for name in full.keys() - names:
            left_out[name] = full.pop(name)

    def _pull_back_windows(self, kind: int, position: Position) -> None:
        """Move the cursor back to the position, and treat buckets of other kinds as excluded from there.

        A row in two excluded buckets may have been covered only by the position of the lifted one. Two
        buckets of one kind share no row.
        """
        self.cursor = min(self.cursor, position)
        for out in (self.left_out.by_kind, self.full.by_kind):
            for other in (*out[:kind], *out[kind + 1 :]):
                _pull_back(other, position)

    def _pull_back_groups(self, unread: dict[str, Position], positions: dict[Any, Position]) -> None:
        for key, position in positions.items():
            for group, start in unread.items():
                if limit_key_of(group) == key or partition_of(group) is not None:
                    unread[group] = max(min(start, position), _before(self._positions[group]))
            self._pull_back_full(position)

    def _pull_back_full(self, position: Position) -> None:
        """Treat full keys as excluded from this position on, where the first read of a group starts."""
        _pull_back(self.full.keys, position)


def _before(position: Position) -> Position:
    return position[0], position[1] - 1


def _pull_back(positions: dict[Any, Position], to: Position) -> None:
    for name, position in positions.items():
        positions[name] = min(position, to)
