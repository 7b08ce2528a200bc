"""Claims runs from a queue that has limits or is fair.

Such a claim makes a plan, locks the limits that the plan uses, recounts them under the locks, and then takes
the planned runs.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence, Set
from dataclasses import dataclass
from typing import Any, Protocol

from django_durable.claims.identity import WorkerIdentity
from django_durable.claims.readers import GroupHeads, Window
from django_durable.claims.usage import UsageCounter
from django_durable.core.run import Run
from django_durable.database import statements
from django_durable.database.statements import Rows
from django_durable.models import WorkflowStatus
from django_durable.planner.capacity import Candidate, limit_key_of, partition_of
from django_durable.planner.limits import QueueLimits, start_buckets
from django_durable.planner.ordering import StoppedBy
from django_durable.planner.plan import Planner, Seek


@dataclass(frozen=True, slots=True)
class FirstRead:
    """The results of the first round trip of a claim.

    `limits` is None if a peer has locked the queue's row or the queue does not exist. `in_flight` has the
    counts by group for a fair queue, and one row of totals otherwise. `first` has the results of the reader's
    first statements.
    """

    limits: QueueLimits | None
    in_flight: Rows | None
    first: list[Rows]


def open_queue(
    queue: str,
    known: QueueLimits,
    counted: Mapping[str, Any],
    first: Sequence[statements.Statement],
    using: str,
    *,
    peer_timeout: float | None = None,
) -> FirstRead:
    """Read the queue's limits and counts, then run the reader's `first` statements, in one round trip.

    The `known` limits decide what to lock and count; `counted` has the SQL parameters of the count. With
    `peer_timeout`, first wait up to that many seconds for peers, and raise OperationalError (SQLSTATE 55P03)
    if the wait times out.
    """
    counts = (
        "select_running_by_group"
        if known.fair
        else "select_running_count"
        if known.counts_in_flight
        else None
    )
    queries: list[statements.Statement] = [
        ("lock_queue" if known.has_fleet_budget else "select_queue_limits", {"queue": queue})
    ]
    if peer_timeout is not None:
        waiting = {"queue": queue, "peer_timeout": f"{peer_timeout * 1000:.0f}ms"}
        queries.insert(0, ("lock_behind_other_claims", waiting))
    if counts is not None:
        queries.append((counts, counted))
    answers = statements.fetch_all([*queries, *first], using)[peer_timeout is not None :]
    limits, *others = answers
    return FirstRead(
        limits=QueueLimits(*limits[0]) if limits else None,
        in_flight=others.pop(0) if counts is not None else None,
        first=others,
    )


@dataclass(frozen=True, slots=True)
class ClaimResult:
    """The runs that one claim took, in rank order, and the contention that it ran into.

    * `peer_at_work`: peers have locked limits that the claim needed, such as `held_keys`, or the capacity of
      those limits is reserved for peers.
    * `met_peers`: peers have locked limits or rows that the claim wanted.
    * `leaves_woken`: a woken run is due, but this worker may not claim it now, or a peer just did.
    """

    runs: list[Run]
    planner: Planner | None = None
    peer_at_work: bool = False
    met_peers: bool = False
    leaves_woken: bool = False
    held_keys: Set[str] = frozenset()

    @property
    def stopped_by(self) -> StoppedBy | None:
        """The limits that stopped the claim, computed on access; None if the claim had no plan."""
        return None if self.planner is None else self.planner.stopped_by


class QueueReader(Protocol):
    """Reads queued runs for a claim, from the front of the queue or from cursors.

    The `first_queries` may be sent with the query for the limits; `take_first` gets their results.
    """

    def first_queries(self, slots: int) -> list[statements.Statement]: ...
    def take_first(self, answers: list[list[tuple[Any, ...]]]) -> None: ...
    def next_window(self, planner: Planner) -> Window: ...
    def next_groups(self, planner: Planner) -> list[tuple[Seek, list[Candidate]]]: ...
    def walk(self, planner: Planner, busy: int) -> GroupHeads | None: ...


class LimitedClaim:
    """One claim from a queue in which limits or fairness decide which runs are next."""

    def __init__(
        self,
        reader: QueueReader,
        counter: UsageCounter,
        identity: WorkerIdentity,
        *,
        yields: bool = False,
        served: Iterable[str] = (),
    ) -> None:
        """Set up the planner; `served` lists the groups that had their turn in earlier claims.

        With `yields`, the claim ends if peers have locked every limit of the plan, instead of reading
        further.
        """
        self.yields = yields
        self.reader = reader
        self.counter = counter
        self.using = counter.using
        self.runs = WorkflowStatus.objects.db_manager(counter.using)
        self.mine: dict[str, Any] = {"queue": counter.queue, **identity.new_claim()}
        limits = counter.limits
        self.planner = Planner(counter.capacity, fair=limits.fair, busy=counter.usage.busy, served=served)
        self.keys_held: set[str] = set()
        self.keys_elsewhere: set[str] = set()
        self.reserves_capacity = False
        self.rows_elsewhere = False

    def preview(self) -> Planner:
        """Compute the final plan without locking or claiming its runs."""
        if self._has_capacity:
            self._read_until_final()
        return self.planner

    def take(self) -> ClaimResult:
        if not self._has_capacity:
            return ClaimResult([], self.planner)
        runs = self._mark_plan()
        self._count_starts(runs)
        return ClaimResult(
            runs,
            self.planner,
            peer_at_work=bool(self.keys_elsewhere) or self.reserves_capacity,
            met_peers=bool(self.keys_elsewhere) or self.rows_elsewhere,
            held_keys=self.keys_elsewhere,
        )

    @property
    def _has_capacity(self) -> bool:
        capacity = self.counter.capacity
        return capacity.slots > 0 and (capacity.queue is None or capacity.queue > 0)

    def _mark_plan(self) -> list[Run]:
        """Claim all planned runs or none in one statement; plan again if some are unavailable."""
        self._read_until_final()
        while ids := [row.id for row in self.planner.plan]:
            if self._lock_limits():
                marked = {run.id: run for run in self.runs.mark_claimed({**self.mine, "ids": ids})}
                if marked or not self.planner.to_lock:
                    return [marked[workflow_id] for workflow_id in ids if workflow_id in marked]
                self._lock_rows()
            elif self.yields and not self.keys_held:
                return []
            self._read_until_final()
        return []

    def _read_until_final(self) -> None:
        while not self.planner.is_final:
            if self.counter.learn_full():
                self.planner.recount(self.counter.capacity)
            elif self.planner.next_groups:
                self._read_groups()
            elif not self._walk():
                self._read_window()

    def _read_window(self) -> None:
        window = self.reader.next_window(self.planner)
        self._count({row.limit_key for row in window.rows}, {row.partition for row in window.rows})
        self.planner.read(*window)

    def _walk(self) -> bool:
        """List more of the queue's groups between two windows. Return whether the list is complete."""
        directory = self.reader.walk(self.planner, len(self.counter.usage.busy))
        if directory is None or not directory.complete:
            return False
        self._count(map(limit_key_of, directory.positions), map(partition_of, directory.positions))
        self.planner.directory(*directory)
        return True

    def _read_groups(self) -> None:
        found = self.reader.next_groups(self.planner)
        rows = [row for _, rows in found for row in rows]
        self._count({row.limit_key for row in rows}, {row.partition for row in rows})
        for seek, rows in found:
            self.planner.read_group(seek.group, rows, len(rows) < seek.limit)

    def _count(self, keys: Iterable[str | None], partitions: Iterable[str | None]) -> None:
        """Count new keys and partitions; call this before the planner gets their rows."""
        if self.counter.read(keys, partitions):
            self.planner.recount(self.counter.capacity)

    def _lock_rows(self) -> None:
        """Lock the planned rows, and tell the planner which are locked elsewhere or gone."""
        ids = self.planner.to_lock
        got = self._ids("lock_planned_runs", ids)
        self.planner.taken(got)
        missing = set(ids) - got
        self.rows_elsewhere = self.rows_elsewhere or bool(missing)
        held = self._ids("select_still_waiting", [*missing]) if missing else set()
        self.planner.held(held)
        self._leave(missing - held)

    def _ids(self, statement: str, ids: list[str]) -> set[str]:
        rows = statements.fetch(statement, {**self.mine, "ids": ids}, self.using)
        return {workflow_id for (workflow_id,) in rows}

    def _leave(self, gone: set[str]) -> None:
        self.planner.gone(gone)
        if gone and self.counter.limits.fair:
            self.counter.recount_groups()
            self.planner.recount(self.counter.capacity, self.counter.usage.busy)

    def _lock_limits(self) -> bool:
        """Lock and recount the limits of the planned keys; return False if the plan may change."""
        limited = self.counter.usage.keys
        wanted: dict[str, int] = {}
        for row in self.planner.plan:
            if row.limit_key is not None and row.limit_key in limited:
                wanted.setdefault(row.limit_key, row.rank)
        new = {key: wanted[key] for key in sorted(wanted.keys() - self.keys_held)}
        if not new:
            return True
        held, shrank = self.counter.lock(new)
        self.keys_held |= held
        self.reserves_capacity = self.reserves_capacity or self.counter.elsewhere.has_reserved
        elsewhere = [key for key in new if key not in held]
        self.keys_elsewhere.update(elsewhere)
        self.counter.mark_full(elsewhere)
        if elsewhere or shrank:
            self.planner.recount(self.counter.capacity)
        return not (elsewhere or shrank)

    def _count_starts(self, runs: list[Run]) -> None:
        started = [(run.partition_key, run.limit_key) for run in runs]
        buckets = start_buckets(self.counter.queue, self.counter.limits, self.counter.usage, started)
        if buckets:
            statements.change("insert_starts", {"buckets": buckets}, self.using)
