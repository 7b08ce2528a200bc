"""Claims the first runs of a queue without limits, in one statement.

Such a claim needs no plan: it takes the first unlocked rows. The statement checks its own preconditions. If
the limits have just changed, it takes nothing, and the claim falls back to a plan.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from operator import attrgetter, itemgetter
from typing import Any, NamedTuple

from django.db import connections

from django_durable.claimed_run import Run
from django_durable.claims.queues_with_work import QueueHints
from django_durable.claims.read_from_cursor import CursorReader
from django_durable.claims.when_to_use_cursors import Cursors
from django_durable.database import statements
from django_durable.database.statements import Rows
from django_durable.models import WorkflowStatus
from django_durable.models.transition_signal import has_claim_receivers
from django_durable.queues.cursor_positions import Cursor
from django_durable.queues.waiting_run import Candidate

_queue_order = itemgetter(1, 2)
_rank = attrgetter("rank", "seq")


class UnlimitedClaim(NamedTuple):
    """A claim that can share a transaction with other writes; call `take` with the results after commit."""

    queue: str
    slots: int
    queries: Sequence[statements.Statement]
    take: Callable[[Sequence[Rows]], list[Run]]
    only_woken: bool = False


def commits_by_itself(using: str) -> bool:
    """Return whether a statement sent now is its own transaction, with no signal receiver taking part."""
    connection = connections[using]
    is_open = connection.in_atomic_block or not connection.get_autocommit()
    return not is_open and statements.sends_together(using) and not has_claim_receivers()


def take_head(queue: str, slots: int, mine: Mapping[str, Any], using: str) -> list[Run]:
    """Claim the first unlocked runs of the queue; return none if the claim needs a plan."""
    return in_rank_order(WorkflowStatus.objects.db_manager(using).claim_head(queue, slots, mine))


def take_behind(reader: CursorReader, slots: int, mine: Mapping[str, Any]) -> list[Run]:
    """Claim the first unlocked runs after the cursor, and update the reader; none if a plan is needed."""
    cursor = reader.head_cursor(slots)
    if cursor is None:
        return []
    return _taken_behind(
        cursor, reader, statements.fetch(*_behind(cursor, reader, slots, mine), reader.using)
    )


def from_front(queue: str, slots: int, mine: Mapping[str, Any]) -> UnlimitedClaim:
    """Prepare a claim from the front of the queue, to be sent with other writes."""
    query = ("update_claimed_from_front", {"queue": queue, "slots": slots, **mine})
    return UnlimitedClaim(
        queue, slots, [query], lambda answers: in_rank_order([Run(*row) for row in answers[0]])
    )


def of_woken(queue: str, slots: int, mine: Mapping[str, Any], hints: QueueHints) -> UnlimitedClaim:
    """Prepare a claim of woken runs, to be sent with other writes; it takes none if any limit exists."""

    def take(answers: Sequence[Rows]) -> list[Run]:
        if 0 < len(answers[0]) < slots:
            hints.forget_woken(queue)
        return [Run(*row) for row in answers[0]]

    query = ("update_claimed_woken", {"queue": queue, "ahead": True, "slots": slots, **mine})
    return UnlimitedClaim(queue, slots, [query], take, only_woken=True)


def from_cursor(
    queue: str, reader: CursorReader, slots: int, mine: Mapping[str, Any], cursors: Cursors
) -> UnlimitedClaim | None:
    """Prepare a claim from the cursor, to be sent with other writes; new arrivals go to the next claim."""
    cursor = reader.head_cursor(slots)
    if cursor is None:
        return None

    def take(answers: Sequence[Rows]) -> list[Run]:
        runs = _taken_behind(cursor, reader, answers[-1])
        reader.advance(run.id for run in runs)
        cursors.note_poll(answers[:-1])  # last, because new arrivals may stand before the advanced cursor
        return runs

    return UnlimitedClaim(queue, slots, [*cursors.queries(), _behind(cursor, reader, slots, mine)], take)


def _behind(
    cursor: Cursor, reader: CursorReader, slots: int, mine: Mapping[str, Any]
) -> statements.Statement:
    position = {"rank": cursor.rank, "line": cursor.line, "most": cursor.limit, "slots": slots}
    return "update_claimed_after_cursor", {**reader.params, **mine, **position}


def _taken_behind(cursor: Cursor, reader: CursorReader, rows: Rows) -> list[Run]:
    rows.sort(key=_queue_order)
    runs = [Run(*row[3:]) for row in rows if row[3] is not None]
    if runs:
        left = next((row for row in rows if row[3] is None), None)  # the cursor stops before it
        reader.saw(cursor, [Candidate(*row[:3]) for row in (rows if left is None else [left])])
    return runs


def in_rank_order(runs: list[Run]) -> list[Run]:
    return sorted(runs, key=_rank)
