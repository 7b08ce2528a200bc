"""Finds the descendants that a cancel, a timeout or a resume reaches.

A cancel or a timeout stops a run's unfinished descendants, except for those below a run that has succeeded,
and those that a fork or another caller relies on. They all get the same `cancelled_at`, by which a restart of
the run finds them again.
"""

from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Sequence
from datetime import datetime
from typing import Literal, NamedTuple

from django_durable.database import statements

Verb = Literal["cancel", "time_out", "resume"]


class Descendant(NamedTuple):
    id: str
    above: str  # the nearest ancestor that was found too, or else the root
    root: str  # the run whose descendants were asked for
    cancelled_at: datetime | None  # that of the root
    is_left: bool  # whether a rewind or a fork has dropped its start, although no new run may take its place


class Descendants(NamedTuple):
    """The descendants that a command can change, and those at which it has to stop."""

    taken: list[Descendant]
    left: list[Descendant]

    @property
    def ids(self) -> list[str]:
        return [each.id for each in self.taken]


def find_descendants(
    verb: Verb,
    roots: Sequence[str],
    using: str,
    take: Callable[[list[str]], Iterable[str]] = list,
    before_step: int | None = None,
) -> Descendants:
    """Return the descendants that `verb` reaches. Children from `before_step` on are started again instead.

    The function `take` returns those of the given ids that can be changed, and normally locks them. Nothing
    is taken below a run that is left: it could fail because of a cancelled child, or not need a resumed one.
    """
    storable = list(filter(statements.is_storable, roots))
    params = {"verb": verb, "ids": statements.text_array(storable), "before_step": before_step}
    seen, refused = set[str](), set[str]()
    # A run may succeed or start a child until it is locked, so look again afterwards.
    while True:
        rows = statements.fetch("select_descendants", params, using) if storable else []
        found = _stop_at(refused, storable, map(Descendant._make, rows))
        if not (new := [run for run in found.ids if run not in seen]):
            return found
        seen.update(new)
        refused |= set(new).difference(take(new))


def _stop_at(refused: Container[str], roots: list[str], descendants: Iterable[Descendant]) -> Descendants:
    below = defaultdict(list)
    for each in {each.id: each for each in descendants}.values():  # Forks may share a child.
        below[each.above].append(each)
    found = Descendants([], [])
    reached = [each for root in roots for each in below.pop(root, ())]
    for each in reached:
        if each.is_left or each.id in refused:
            found.left.append(each)
        else:
            found.taken.append(each)
            reached += below[each.id]
    return found
