"""Claims runs from one queue in one transaction, or in one statement if it has no limits.

A claim from a queue without limits or fairness needs no plan: it takes the first unlocked rows. The statement
checks its own preconditions. If the limits have just changed, it takes nothing, and the claim falls back to a
plan.

A planned claim takes its locks as late as possible and never waits for one, so it cannot deadlock with
another claim (a *peer*) or with a user who edits limits. It always locks in this order:

* The queue's row, if the queue has a limit that all workers share. If a peer holds the row, the claim ends
  and is retried soon.
* The limit rows of the planned keys. A key that a peer holds is left to the next claim.
* The planned rows. A row that another transaction holds keeps its position and is left to that transaction.

The usage of a limit is counted after its lock is taken, in a separate statement at READ COMMITTED. The count
therefore sees every claim that held the lock before.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, replace
from operator import attrgetter, itemgetter
from typing import Any, NamedTuple

from django.db import connections

from django_durable.claims.cursors import Cursors
from django_durable.claims.identity import WorkerIdentity
from django_durable.claims.limited import ClaimResult, FirstRead, LimitedClaim, QueueReader, open_queue
from django_durable.claims.polling import QueueHints, ServedGroups
from django_durable.claims.rates import uncount_starts
from django_durable.claims.readers import CursorReader, FrontReader
from django_durable.claims.usage import OldestInFlight, UsageCounter, counted_from
from django_durable.core.run import Run
from django_durable.database import statements
from django_durable.database.retry import transaction
from django_durable.database.statements import Rows
from django_durable.models import WorkflowStatus
from django_durable.models.transitions import announce_claims, has_claim_receivers
from django_durable.planner.capacity import Candidate, group_of
from django_durable.planner.cursors import Cursor
from django_durable.planner.limits import QueueLimits

_queue_order = itemgetter(1, 2)
_rank = attrgetter("rank", "seq")

REFUSED_FOR = "5 seconds"


class UnlimitedClaim(NamedTuple):
    """A claim that can share a transaction with other writes. Pass the results to `take` after the commit."""

    queue: str
    slots: int
    queries: Sequence[statements.Statement]
    take: Callable[[Sequence[Rows]], list[Run]]
    only_woken: bool = False

    def send(self, batch: Sequence[statements.Statement], using: str) -> tuple[list[Rows], list[Run]]:
        """Run the batch and then the claim in one transaction. Return the batch's rows and the runs."""
        claim = [("set_commit_noted", {}), *self.queries, ("set_commit_as_noted", {})]
        answers = statements.fetch_all([*batch, *claim], using)
        return answers[: len(batch)], self.take(answers[len(batch) + 1 : -1])


def commits_by_itself(using: str) -> bool:
    """Return whether a statement sent now is its own transaction, with no signal receiver taking part."""
    connection = connections[using]
    is_open = connection.in_atomic_block or not connection.get_autocommit()
    return not is_open and statements.sends_together(using) and not has_claim_receivers()


def take_head(queue: str, slots: int, mine: Mapping[str, Any], using: str) -> list[Run]:
    """Claim the first unlocked runs of the queue. Return an empty list if the claim needs a plan."""
    return in_rank_order(WorkflowStatus.objects.db_manager(using).claim_head(queue, slots, mine))


def take_behind(reader: CursorReader, slots: int, mine: Mapping[str, Any]) -> list[Run]:
    """Claim the first unlocked runs after the cursor, and update the reader.

    Return an empty list if the claim needs a plan.
    """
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
        # This must come last, because new arrivals may lie before the cursor that was just advanced.
        cursors.note_poll(answers[:-1])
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
        left = next((row for row in rows if row[3] is None), None)  # The cursor stops before this row.
        reader.saw(cursor, [Candidate(*row[:3]) for row in (rows if left is None else [left])])
    return runs


def in_rank_order(runs: list[Run]) -> list[Run]:
    return sorted(runs, key=_rank)


@dataclass(slots=True, kw_only=True)
class ClaimTransaction:
    """One attempt to claim runs from a queue.

    Without `cursor_reader` it reads from the queue's front. Without `peer_timeout` it waits for no peers.
    """

    queue: str
    identity: WorkerIdentity
    hints: QueueHints
    cursor_reader: CursorReader | None
    oldest: OldestInFlight
    peer_timeout: float | None

    def take(self, slots: int) -> ClaimResult:
        """Claim up to `slots` runs, and commit before returning."""
        using = self.hints.using
        is_own = commits_by_itself(using)
        is_alone = is_own and not self.hints.may_have_woken(self.queue)
        runs = self._take_unplanned(slots) if is_alone else []
        if runs:
            return ClaimResult(runs)
        with transaction(using, durable=True):
            with statements.setting_once(using) if is_own else nullcontext():
                claims = self._take_woken_first(slots, tries_unplanned=not is_alone)
            refused = announce_claims(claims.runs, using)
            if refused:
                self._put_off(refused)
                claims = replace(claims, runs=[run for run in claims.runs if run not in refused])
        return claims

    def _put_off(self, refused: Sequence[Run]) -> None:
        """Undo the claim of runs that a signal receiver rejected, and delay them.

        Without the delay, every claim would take the same runs again.
        """
        uncount_starts([run.fence for run in refused], self.hints.using)
        for run in refused:
            params = {"id": run.id, "token": run.token, "delay": REFUSED_FOR, "keeps_position": True}
            counts = {"failures": 0, "forgiven": 1, "error": None, "unstarted": [run.id]}
            statements.fetch("update_retry_later", params | counts, self.hints.using)

    def _take_woken_first(self, slots: int, *, tries_unplanned: bool) -> ClaimResult:
        """Claim woken runs before queued ones: they have started and still count toward the limits."""
        if not self.hints.may_have_woken(self.queue):
            return self._take(slots, tries_unplanned=tries_unplanned)
        runs = WorkflowStatus.objects.db_manager(self.hints.using)
        woken = runs.claim_woken(self.queue, slots, self.identity.new_claim())
        if len(woken) == slots:
            return ClaimResult(woken)
        if woken:
            # A claim that holds locks must not wait for peers.
            self.peer_timeout = None
            self.hints.forget_woken(self.queue)
        claims = self._take(slots - len(woken), tries_unplanned=True)
        leaves_woken = self.hints.woken is not None and not woken
        return replace(claims, runs=[*woken, *claims.runs], leaves_woken=leaves_woken)

    def _take(self, slots: int, *, tries_unplanned: bool) -> ClaimResult:
        known = self.hints.of(self.queue)
        if known is None:
            return ClaimResult([])
        runs = self._take_unplanned(slots) if tries_unplanned else []
        return ClaimResult(runs) if runs else self._take_in_windows(slots, known)

    def _take_unplanned(self, slots: int) -> list[Run]:
        """Claim in one statement; return no runs if the queue is empty or may need a plan."""
        known = self.hints.limits.get(self.queue)
        if known is None or not known.is_plain or self.queue in self.hints.keyed:
            return []
        mine = self.identity.new_claim()
        if self.cursor_reader is not None:
            return take_behind(self.cursor_reader, slots, mine)
        return take_head(self.queue, slots, mine, self.hints.using)

    def _take_in_windows(self, slots: int, known: QueueLimits) -> ClaimResult:
        reader = self.cursor_reader or FrontReader(self.queue, self.identity.ready, self.hints.using)
        first = [] if known.paused else reader.first_queries(slots)
        opening = self._open(known, first)
        limits = opening.limits
        # The queue is either locked or deleted. The next claim reads it again to find out which.
        if limits is None:
            self.hints.limits.pop(self.queue, None)
            return ClaimResult([], peer_at_work=known.has_fleet_budget, met_peers=known.has_fleet_budget)
        self.hints.limits[self.queue] = limits
        if limits.paused:
            return ClaimResult([])
        if not limits.opens_like(known):
            return self._take_in_windows(slots, limits)
        if first:
            reader.take_first(opening.first)
        return self._plan(reader, self._counter(limits, slots, opening))

    def _open(self, known: QueueLimits, first: Sequence[statements.Statement]) -> FirstRead:
        counted = counted_from(self.queue, self.identity.executor, self.oldest)
        return open_queue(self.queue, known, counted, first, self.hints.using, peer_timeout=self.peer_timeout)

    def _counter(self, limits: QueueLimits, slots: int, opening: FirstRead) -> UsageCounter:
        return UsageCounter(
            self.queue,
            limits,
            slots,
            executor=self.identity.executor,
            using=self.hints.using,
            oldest=self.oldest,
            in_flight=opening.in_flight,
            elsewhere=self.hints.elsewhere,
        )

    def _plan(self, reader: QueueReader, counter: UsageCounter) -> ClaimResult:
        yields = self.queue not in self.hints.yielded
        served = (
            self.hints.served.setdefault(self.queue, ServedGroups())
            if counter.limits.fair
            else ServedGroups()
        )
        claims = LimitedClaim(reader, counter, self.identity, yields=yields, served=served.groups).take()
        served.note(group_of(run.partition_key, run.limit_key) for run in claims.runs)
        in_vain = claims.peer_at_work and not claims.runs
        self.hints.note_claim(self.queue, yields=in_vain, keyed=bool(counter.usage.keys))
        return claims
