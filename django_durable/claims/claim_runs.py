"""Claims runs for a worker: polls for queues with work, then claims from one queue at a time.

A claim takes its locks late and waits for none, so it cannot deadlock with another claim (a *peer*) or with a
user who edits limits. It always locks in this order:

* the queue's row, if it has a limit over all workers; if a peer holds it, the claim ends and is retried soon
* the limit rows of the planned keys; a key that a peer holds is left to the next claim
* the planned rows; a row that another transaction holds keeps its place and is left to that transaction

What a lock protects is counted in a later statement, at READ COMMITTED, so the count sees every claim that
held the lock before. A queue without limits or fairness needs no plan (see `unlimited_queue`).

Concurrent claims plan the same rows, so all but one waste their work: four in five, with ten workers on
limited keys. After such contention, the next claims wait for their peers in order of arrival, before they
read or lock anything (see `meeting_peers`). No limit or row depends on this wait, and a claim whose wait
times out continues without it.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass, replace
from uuid import UUID

from django.db import OperationalError, transaction
from psycopg.errors import LockNotAvailable

from django_durable.claimed_run import Run
from django_durable.claims import queues_with_work as question
from django_durable.claims.allowed_versions import WorkerIdentity
from django_durable.claims.count_from_oldest import ClaimNumbers, OldestInFlight
from django_durable.claims.count_running import UsageCounter, counted_from
from django_durable.claims.limited_queue import ClaimResult, FirstRead, QueueReader, WindowedClaim, open_queue
from django_durable.claims.long_locks import LongLocks
from django_durable.claims.meeting_peers import PATIENCE, Contention
from django_durable.claims.queues_with_work import QueueHints, ServedGroups
from django_durable.claims.rate_limits import seconds_to_room, uncount_starts
from django_durable.claims.read_from_cursor import CursorReader
from django_durable.claims.read_from_front import FrontReader
from django_durable.claims.skip_dead_rows import Cursors
from django_durable.claims.unlimited_queue import (
    PlainClaim,
    commits_by_itself,
    from_cursor,
    from_front,
    of_woken,
    take_behind,
    take_head,
)
from django_durable.database import statements
from django_durable.database.transactions import read_committed
from django_durable.instrumentation import instrument
from django_durable.models import WorkflowStatus
from django_durable.models.transition_signal import announce_claims
from django_durable.queues.limits import QueueLimits
from django_durable.queues.limits_reached import StoppedBy
from django_durable.queues.waiting_run import group_of

REFUSED_FOR = "5 seconds"
FEW = 20  # runs; a larger claim's time is scaled down to this many, so it does not count as a slow read


@dataclass(slots=True, kw_only=True)
class ClaimTransaction:
    """One attempt to claim runs from a queue.

    Without `cursor_reader` it reads from the front of the queue. Without `patience` it waits for no peers.
    """

    queue: str
    identity: WorkerIdentity
    memory: QueueHints
    cursor_reader: CursorReader | None
    oldest: OldestInFlight
    patience: float | None

    def take(self, slots: int) -> ClaimResult:
        """Claim up to `slots` runs, and commit before returning."""
        is_alone = not self.memory.may_have_woken(self.queue) and commits_by_itself(self.memory.using)
        runs = self._take_unplanned(slots) if is_alone else []
        if runs:
            return ClaimResult(runs)
        with read_committed(self.memory.using), transaction.atomic(using=self.memory.using, durable=True):
            claims = self._take_woken_first(slots, tries_unplanned=not is_alone)
            refused = announce_claims(claims.runs, self.memory.using)
            if refused:
                self._put_off(refused)
                claims = replace(claims, runs=[run for run in claims.runs if run not in refused])
        return claims

    def _put_off(self, refused: Sequence[Run]) -> None:
        """Undo the claim of refused runs and delay them, or every claim would take them again."""
        uncount_starts([run.fence for run in refused], self.memory.using)
        for run in refused:
            params = {"id": run.id, "token": run.token, "delay": REFUSED_FOR, "keeps_place": True}
            counts = {"failures": 0, "forgiven": 1, "error": None}
            statements.fetch("update_retry_later", params | counts, self.memory.using)

    def _take_woken_first(self, slots: int, *, tries_unplanned: bool) -> ClaimResult:
        """Claim woken runs before queued ones: they have started and still count toward the limits."""
        if not self.memory.may_have_woken(self.queue):
            return self._take(slots, tries_unplanned=tries_unplanned)
        runs = WorkflowStatus.objects.db_manager(self.memory.using)
        woken = runs.claim_woken(self.queue, slots, self.identity.new_claim())
        if len(woken) == slots:
            return ClaimResult(woken)
        if woken:
            self.patience = None  # a claim that holds locks must not wait for peers
            self.memory.forget_woken(self.queue)
        claims = self._take(slots - len(woken), tries_unplanned=True)
        leaves_woken = self.memory.woken is not None and not woken
        return replace(claims, runs=[*woken, *claims.runs], leaves_woken=leaves_woken)

    def _take(self, slots: int, *, tries_unplanned: bool) -> ClaimResult:
        known = self.memory.of(self.queue)
        if known is None:
            return ClaimResult([])
        runs = self._take_unplanned(slots) if tries_unplanned else []
        return ClaimResult(runs) if runs else self._take_in_windows(slots, known)

    def _take_unplanned(self, slots: int) -> list[Run]:
        """Claim in one statement; return no runs if the queue is empty or may need a plan."""
        known = self.memory.limits.get(self.queue)
        if known is None or not known.is_plain or self.queue in self.memory.keyed:
            return []
        mine = self.identity.new_claim()
        if self.cursor_reader is not None:
            return take_behind(self.cursor_reader, slots, mine)
        return take_head(self.queue, slots, mine, self.memory.using)

    def _take_in_windows(self, slots: int, known: QueueLimits) -> ClaimResult:
        reader = self.cursor_reader or FrontReader(self.queue, self.identity.ready, self.memory.using)
        first = [] if known.paused else reader.asks_first(slots)
        opening = self._open(known, first)
        limits = opening.limits
        if limits is None:  # the queue is locked or deleted; the next claim reads it again to find out
            self.memory.limits.pop(self.queue, None)
            return ClaimResult([], peer_at_work=known.has_fleet_budget, met_peers=known.has_fleet_budget)
        self.memory.limits[self.queue] = limits
        if limits.paused:
            return ClaimResult([])
        if not limits.opens_like(known):
            return self._take_in_windows(slots, limits)
        if first:
            reader.take_first(opening.first)
        return self._plan(reader, self._counter(limits, slots, opening))

    def _open(self, known: QueueLimits, first: Sequence[statements.Statement]) -> FirstRead:
        counted = counted_from(self.queue, self.identity.executor, self.oldest)
        return open_queue(self.queue, known, counted, first, self.memory.using, patience=self.patience)

    def _counter(self, limits: QueueLimits, slots: int, opening: FirstRead) -> UsageCounter:
        return UsageCounter(
            self.queue,
            limits,
            slots,
            executor=self.identity.executor,
            using=self.memory.using,
            oldest=self.oldest,
            in_flight=opening.in_flight,
            elsewhere=self.memory.elsewhere,
        )

    def _plan(self, reader: QueueReader, counter: UsageCounter) -> ClaimResult:
        yields = self.queue not in self.memory.yielded
        served = (
            self.memory.served.setdefault(self.queue, ServedGroups())
            if counter.limits.fair
            else ServedGroups()
        )
        claims = WindowedClaim(reader, counter, self.identity, yields=yields, served=served.groups).take()
        served.note(group_of(run.partition_key, run.limit_key) for run in claims.runs)
        in_vain = claims.peer_at_work and not claims.runs
        self.memory.note_claim(self.queue, yields=in_vain, keyed=bool(counter.usage.keys))
        return claims


__all__ = ["ClaimResult", "Claimer"]


class Claimer:
    """Claims runs for one executor, each claim in its own transaction."""

    def __init__(self, executor_id: UUID, using: str) -> None:
        self._identity = WorkerIdentity.of(executor_id, using)
        self.using = using
        self.cursors = Cursors(using)
        self.contention = Contention()
        self.long_locks = LongLocks(using)
        self.numbers = ClaimNumbers(using)
        self.memory = QueueHints(using)

    @property
    def identity(self) -> WorkerIdentity:
        return self._identity

    @identity.setter
    def identity(self, identity: WorkerIdentity) -> None:
        """Set the identity; drop the cursors if runs that they skipped may now be allowed to start."""
        if identity.ready != self._identity.ready:
            self.cursors.forget()
        self._identity = identity

    @property
    def wakes(self) -> dict[str, float]:
        """The seconds until the next run of each queue wakes, as of the last poll."""
        return self.memory.wakes

    def claim(self, queue: str, slots: int) -> ClaimResult:
        """Claim up to `slots` runs; raise RuntimeError inside an outer atomic()."""
        with instrument("claim", queue=queue, slots=slots) as facts:
            claims = self._claim_among_peers(queue, slots) if slots > 0 else ClaimResult([])
            facts["claimed"] = len(claims.runs)
            facts["peer_at_work"] = claims.peer_at_work
        return claims

    def plain_claim(self, queue: str, slots: int) -> PlainClaim | None:
        """Prepare a claim of up to `slots` runs that can share a transaction with other writes.

        Returns None if the queue may need a plan; use `claim` then.
        """
        known = self.memory.limits.get(queue)
        is_limited = queue in self.memory.keyed or (known is not None and not known.is_plain)
        waits = self.memory.woken is None or self.contention.waits(queue)
        if is_limited or waits or not commits_by_itself(self.using):
            return None
        mine = self.identity.new_claim()
        if self.memory.may_have_woken(queue):
            return of_woken(queue, slots, mine, self.memory)
        if not self.cursors.engages(queue):
            return None if known is None else from_front(queue, slots, mine)
        cursors = self.cursors.current_cursors(queue)
        if cursors is None:
            return None
        reader = CursorReader(queue, self.identity.ready, self.using, cursors)
        return from_cursor(queue, reader, slots, mine, self.cursors)

    def queues_with_work(self, queues: Sequence[str]) -> list[str]:
        """Poll for the queues that have a run which this worker may start, and update `wakes`."""
        answer = question.ask(queues, self.identity.ready, self.cursors, self.using)
        self.memory.limits.update(answer.in_line)
        woken = self.memory.note_wakes(queues, answer.wakes)
        found = woken | answer.in_line.keys() | answer.after_cursors
        with_work = [queue for queue in queues if queue in found]
        if any(self.memory.counts(queue) for queue in with_work):
            self.numbers.look()  # if a refresh is due, do it now instead of during a claim
        return with_work

    def seconds_to_room(self, queue: str, stopped: StoppedBy, ago: float) -> float | None:
        """Return the seconds until the rate limit that stopped a claim allows a start.

        The claim began `ago` seconds ago. Returns None if no rate limit stopped it.
        """
        limits = self.memory.limits.get(queue, QueueLimits())
        return seconds_to_room(queue, limits, stopped, ago, self.using)

    def _claim_among_peers(self, queue: str, slots: int) -> ClaimResult:
        patience = PATIENCE if self.contention.waits(queue) else None
        try:
            claims = self._claim_once(queue, slots, patience)
        except OperationalError as error:
            if patience is None or not isinstance(error.__cause__, LockNotAvailable):
                raise
            self.contention.waited_in_vain(queue)
            claims = self._claim_once(queue, slots, None)
        if claims.met_peers:
            self.contention.met_peers(queue)
        self.long_locks.note(queue, claims)
        return claims

    def _claim_once(self, queue: str, slots: int, patience: float | None) -> ClaimResult:
        cursor_reader = self._cursor_reader(queue)
        attempt = ClaimTransaction(
            queue=queue,
            identity=self.identity,
            memory=self.memory,
            cursor_reader=cursor_reader,
            oldest=self.numbers.look() if self.memory.counts(queue) else OldestInFlight(),
            patience=patience,
        )
        started = time.monotonic()
        claims = attempt.take(slots)
        if attempt.patience is None:  # otherwise the time includes the wait for peers
            note = self.cursors.note_cold if cursor_reader is None else self.cursors.note_warm
            note(queue, (time.monotonic() - started) / max(1.0, len(claims.runs) / FEW))
        if cursor_reader is not None:
            cursor_reader.rise(run.id for run in claims.runs)
        if self.memory.is_paused(queue):
            self.cursors.forget(queue)
        return claims

    def _cursor_reader(self, queue: str) -> CursorReader | None:
        """Return a reader that starts at the queue's cursors, or None to read from the front."""
        if not self.cursors.engages(queue):
            return None
        limits = self.memory.of(queue)
        known = self.cursors.of_queue(queue, limits) if limits is not None else None
        return CursorReader(queue, self.identity.ready, self.using, known) if known is not None else None
