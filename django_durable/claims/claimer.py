"""Polls for queues with work, and claims runs from them for a worker.

Concurrent claims (*peers*) plan the same rows, so all but one waste their work. With ten workers on limited
keys, four claims in five are wasted. After such contention, the next claims therefore wait for their peers,
in order of arrival, before they read or lock anything (see `Contention`). The wait is only an optimization:
no limit or row depends on it, and a claim whose wait times out continues without it.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Sequence, Set
from functools import partial
from uuid import UUID

from django.db import OperationalError
from psycopg.errors import LockNotAvailable

from django_durable.claims import polling
from django_durable.claims.cursors import Cursors, Stopwatch
from django_durable.claims.identity import WorkerIdentity
from django_durable.claims.limited import ClaimResult
from django_durable.claims.polling import QueueHints
from django_durable.claims.rates import seconds_to_next_start
from django_durable.claims.readers import CursorReader
from django_durable.claims.transaction import (
    ClaimTransaction,
    UnlimitedClaim,
    commits_by_itself,
    from_cursor,
    from_front,
    of_woken,
)
from django_durable.claims.usage import ClaimNumbers, OldestInFlight
from django_durable.database import statements
from django_durable.instrumentation import instrument
from django_durable.planner.limits import QueueLimits
from django_durable.planner.ordering import StoppedBy

# Claims wait for their peers for this many seconds after contention. Then one tries again without waiting.
WAITS_FOR = 1.0
# The seconds that a claim waits for its peers. A longer wait means that a peer hangs or the server is
# overloaded.
PEER_TIMEOUT = 0.5

# Warn when a limit has been locked for this many seconds. A claim normally holds it for milliseconds.
LONG = 2.0

Held = tuple[str, str]  # "queue" or "limit key", and its name
TABLES = {"queue": "durable_queue", "limit key": "durable_limit"}

# The duration of a larger claim is scaled down to this many runs. Otherwise it would look like a slow read.
USUAL_CLAIM_SIZE = 20


__all__ = ["ClaimResult", "Claimer"]

logger = logging.getLogger("django_durable.worker")


class Contention:
    """Remembers the queues in which one claimer recently competed with other claims."""

    def __init__(self) -> None:
        self._waits_until: dict[str, float] = {}
        self._hurries_until: dict[str, float] = {}

    def waits(self, queue: str) -> bool:
        """Return whether the next claim from this queue should wait for its peers."""
        now = time.monotonic()
        return self._hurries_until.get(queue, 0.0) <= now < self._waits_until.get(queue, 0.0)

    def met_peers(self, queue: str) -> None:
        """Record that a claim found rows or limits locked by others."""
        self._waits_until[queue] = time.monotonic() + WAITS_FOR

    def wait_timed_out(self, queue: str) -> None:
        self._hurries_until[queue] = time.monotonic() + WAITS_FOR


class LongLocks:
    """Tracks which limits the claims of one worker found locked, by queue, and since when."""

    def __init__(self, using: str) -> None:
        self.using = using
        self._since: dict[str, dict[Held, float]] = {}

    def note(self, queue: str, claims: ClaimResult) -> None:
        """Record the locks that a claim ran into, and warn once about each limit that stays locked."""
        held: Set[Held] = {("limit key", key) for key in claims.held_keys}
        if claims.peer_at_work and claims.planner is None:
            held = {("queue", queue)}
        if not held:
            self._since.pop(queue, None)
            return
        now = time.monotonic()
        known = self._since.get(queue, {})
        self._since[queue] = since = {each: known.get(each, now) for each in held}
        long = [each for each in held if now - since[each] > LONG]
        if long:
            # Don't warn again until the limit has been unlocked.
            since.update(dict.fromkeys(long, float("inf")))
            for each in long:
                self._warn(each)

    def _warn(self, held: Held) -> None:
        kind, name = held
        logger.warning(
            "%s %r has been locked for %.0f s by a transaction%s; its runs start when that transaction ends",
            kind,
            name,
            LONG,
            self._holder(TABLES[kind]),
            extra={"event": "limit_locked", "limit": name},
        )

    def _holder(self, table: str) -> str:
        """Describe the transaction that holds the lock; return "" if this role cannot see it."""
        found = statements.fetch("select_long_locks", {"table": table, "seconds": LONG}, self.using)
        for pid, application, state, seconds in found:
            return f" (server process {pid}, application {application!r}, {state}, open for {seconds:.0f} s)"
        return ""


class Claimer:
    """Claims runs for one executor, each claim in its own transaction."""

    def __init__(self, executor_id: UUID, using: str) -> None:
        self._identity = WorkerIdentity.of(executor_id, using)
        self.using = using
        self.cursors = Cursors(using)
        self.contention = Contention()
        self.long_locks = LongLocks(using)
        self.numbers = ClaimNumbers(using)
        self.hints = QueueHints(using)

    @property
    def identity(self) -> WorkerIdentity:
        return self._identity

    @identity.setter
    def identity(self, identity: WorkerIdentity) -> None:
        """Set the identity. Drop the cursors if this worker may now start runs that they have skipped."""
        if identity.ready != self._identity.ready:
            self.cursors.forget()
        self._identity = identity

    @property
    def wakes(self) -> dict[str, float]:
        """The seconds until the next run of each queue wakes, as of the last poll."""
        return self.hints.wakes

    def claim(self, queue: str, slots: int) -> ClaimResult:
        """Claim up to `slots` runs; raise RuntimeError inside an outer atomic()."""
        with instrument("claim", queue=queue, slots=slots) as facts:
            claim = partial(self._claim_among_peers, queue, slots)
            claims = self.cursors.with_fallback([queue], claim) if slots > 0 else ClaimResult([])
            facts["claimed"] = len(claims.runs)
            facts["peer_at_work"] = claims.peer_at_work
        return claims

    def unlimited_claim(self, queue: str, slots: int) -> UnlimitedClaim | None:
        """Prepare a claim of up to `slots` runs that can share a transaction with other writes.

        Return None if the queue may need a plan; use `claim` then.
        """
        known = self.hints.limits.get(queue)
        is_limited = queue in self.hints.keyed or (known is not None and not known.is_plain)
        waits = self.hints.woken is None or self.contention.waits(queue)
        if is_limited or waits or not commits_by_itself(self.using):
            return None
        mine = self.identity.new_claim()
        if self.hints.may_have_woken(queue):
            return of_woken(queue, slots, mine, self.hints)
        if not self.cursors.is_used_for(queue):
            return None if known is None else from_front(queue, slots, mine)
        cursors = self.cursors.current_cursors(queue)
        if cursors is None:
            return None
        reader = CursorReader(queue, self.identity.ready, self.using, cursors)
        return from_cursor(queue, reader, slots, mine, self.cursors)

    def queues_with_work(self, queues: Sequence[str]) -> list[str]:
        """Poll for the queues that have a run which this worker may start, and update `wakes`."""
        poll = partial(polling.poll, queues, self.identity.ready, self.cursors, self.using)
        answer = self.cursors.with_fallback(queues, poll)
        self.hints.limits.update(answer.in_line)
        woken = self.hints.note_wakes(queues, answer.wakes)
        found = woken | answer.in_line.keys() | answer.after_cursors
        with_work = [queue for queue in queues if queue in found]
        if any(self.hints.counts(queue) for queue in with_work):
            # If a refresh is due, do it now instead of during a claim.
            self.numbers.refresh()
        return with_work

    def seconds_to_next_start(self, queue: str, stopped: StoppedBy, ago: float) -> float | None:
        """Return the seconds until the rate limit that stopped a claim allows a start.

        The claim began `ago` seconds ago. Return None if no rate limit stopped it.
        """
        limits = self.hints.limits.get(queue, QueueLimits())
        return seconds_to_next_start(queue, limits, stopped, ago, self.using)

    def _claim_among_peers(self, queue: str, slots: int) -> ClaimResult:
        peer_timeout = PEER_TIMEOUT if self.contention.waits(queue) else None
        try:
            claims = self._claim_once(queue, slots, peer_timeout)
        except OperationalError as error:
            if peer_timeout is None or not isinstance(error.__cause__, LockNotAvailable):
                raise
            self.contention.wait_timed_out(queue)
            claims = self._claim_once(queue, slots, None)
        if claims.met_peers:
            self.contention.met_peers(queue)
        self.long_locks.note(queue, claims)
        return claims

    def _claim_once(self, queue: str, slots: int, peer_timeout: float | None) -> ClaimResult:
        cursor_reader = self._cursor_reader(queue)
        attempt = ClaimTransaction(
            queue=queue,
            identity=self.identity,
            hints=self.hints,
            cursor_reader=cursor_reader,
            oldest=self.numbers.refresh() if self.hints.counts(queue) else OldestInFlight(),
            peer_timeout=peer_timeout,
        )
        stopwatch = Stopwatch()
        claims = attempt.take(slots)
        # The time is meaningful only if it includes no wait for peers.
        if attempt.peer_timeout is None:
            note = self.cursors.note_front_read if cursor_reader is None else self.cursors.note_cursor_read
            note(queue, stopwatch.seconds / max(1.0, len(claims.runs) / USUAL_CLAIM_SIZE))
        if cursor_reader is not None:
            cursor_reader.advance(run.id for run in claims.runs)
        if self.hints.is_paused(queue):
            self.cursors.forget(queue)
        return claims

    def _cursor_reader(self, queue: str) -> CursorReader | None:
        """Return a reader that starts at the queue's cursors, or None to read from the front."""
        if not self.cursors.is_used_for(queue):
            return None
        limits = self.hints.of(queue)
        known = self.cursors.of_queue(queue, limits) if limits is not None else None
        return CursorReader(queue, self.identity.ready, self.using, known) if known is not None else None
