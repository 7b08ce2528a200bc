"""`WorkflowStatus.objects.claim()`, which sends the SQL of the windowed SKIP LOCKED claim.

Each statement is a file in `database/sql/claims/`. `select_waiting_runs.sql` reads a window at the front of a
queue, and `update_claimed_planned.sql` takes the runs that were chosen from it. A queue without limits needs
only `update_claimed_from_front.sql`. See docs/claim.md for the code that chooses.
"""

from collections.abc import Mapping, Sequence
from operator import itemgetter
from typing import Any, NamedTuple
from uuid import UUID

from django.db import models

from django_durable.core.run import Run
from django_durable.database import statements
from django_durable.database.statements import Rows, Statement, text_array, uuid_array
from django_durable.planner.capacity import (
    HEAD,
    PARTITION,
    Candidate,
    Position,
    filter_groups,
)
from django_durable.planner.limits import SEPARATOR
lazy from django_durable.planner.bounds import Exclusions
lazy from django_durable.planner.cursors import GroupCursor


class WakeCursor(NamedTuple):
    """Where a claim starts to look for suspended runs that are due. The default reads from the front."""

    lookback: float | None = None  # how many seconds into the past to look
    by_rank: str | None = None  # a position for each priority, as `Woken.cursors` has returned them
    margin: float = 0.0  # how many seconds the new positions stay in the past


class Woken(NamedTuple):
    """The suspended runs that a claim has taken because they were due."""

    runs: list[Run]
    left_rank: int | None = None  # the rank of the first due run that was left because queued runs go first
    cursors: str | None = None  # for the next claim's `WakeCursor`


FROM_FRONT = WakeCursor()


class ClaimManager(models.Manager[Any]):
    """Builds and sends the statements that claim runs. See docs/claim.md."""

    def claim(self, queue: str, worker: Mapping[str, Any], batch: Sequence[Statement] = ()) -> Claim:
        """Return a `Claim`, with which a worker reads this queue and takes runs from it. No SQL is sent yet.

        `worker` holds the worker's id, app version and claim token. `batch` is other SQL to send first.
        """
        return Claim(queue, worker, batch, self.db)

    def mark_claimed(self, params: Mapping[str, Any]) -> list[Run]:
        """Claim all the runs in `params["ids"]`, or none if one of them is locked or no longer queued."""
        return self.claim(params["queue"], params).take_planned(params["ids"])

    def adopt(self, executor: UUID, known: Sequence[Run]) -> list[Run]:
        """Reclaim and return the runs that a worker owns unknowingly, as when a claim's response was lost."""
        ids = text_array(run.id for run in known)
        tokens = uuid_array(run.token for run in known)
        params = {"executor": executor, "ids": ids, "tokens": tokens}
        # Each run gets a new claim token, so that any writes made under the old claim are rejected.
        return _to_runs(statements.fetch("update_adopted", params, self.db))


class Claim:
    """Sends the SQL with which a worker reads queued runs and takes them, using SKIP LOCKED.

    An instance makes one claim from one queue. To save round trips, the `add` methods only buffer a
    statement. They return an empty list, which receives the statement's rows when it is sent. All other
    methods send at once.
    """

    def __init__(self, queue: str, worker: Mapping[str, Any], batch: Sequence[Statement], using: str) -> None:
        self.queue = queue
        self.using = using
        self._params = {**worker, "queue": queue, "alone": not batch}
        self._unsent: list[tuple[Statement, Rows]] = []
        self.batch_rows = self.add_all(batch)
        self._woken: list[Rows] = []  # for each call of add_woken()

    def add(self, statement: str, /, **params: Any) -> Rows:
        return self.add_all([(statement, self._params | params)])[0]

    def add_all(self, queries: Sequence[Statement]) -> list[Rows]:
        results: list[Rows] = [[] for _ in queries]
        self._unsent += zip(queries, results, strict=True)
        return results

    def send(self) -> None:
        """Send the buffered SQL statements in one transaction, and fill in each one's list of result rows."""
        unsent, self._unsent = self._unsent, []
        if unsent:
            answers = statements.fetch_all([statement for statement, _ in unsent], self.using)
            for (_statement, rows), answer in zip(unsent, answers, strict=True):
                rows.extend(answer)

    def _fetch(self, statement: str, **params: Any) -> Rows:
        rows = self.add(statement, **params)
        self.send()
        return rows

    # Claims that need no plan

    def add_woken(
        self,
        slots: int,
        *,
        queued_rank: int | None = None,
        is_ahead: bool = False,
        cursor: WakeCursor = FROM_FRONT,
        oldest: int = 0,
    ) -> None:
        """Buffer a statement that claims up to `slots` suspended runs whose waits are over.

        It leaves those that have a lower priority than the first queued run. If that run's rank is known,
        pass it as `queued_rank`.
        """
        # take_first() and take_after() then fill only the slots that are left.
        # `is_ahead` is true if the worker claims ahead, so that the runs may have to wait for a slot.
        # `cursor` and `oldest` (the lowest claim_seq in use) let the scans skip dead rows.
        rows = self.add(
            "update_claimed_woken",
            slots=slots,
            queued_rank=queued_rank,
            is_ahead=is_ahead,
            lookback=cursor.lookback,
            cursors=cursor.by_rank,
            margin=cursor.margin,
            oldest=oldest,
        )
        self._woken.append(rows)

    def fetch_woken(self) -> Woken:
        """Return the result of the last `add_woken()`, first sending any buffered SQL."""
        if not self._woken:
            return Woken([])
        self.send()
        first, last = self._woken[0], self._woken[-1]
        # Only the first statement has seen the priorities whose runs this claim has used up.
        runs = _sort_runs([(*row[2:], True) for row in last])  # The last field is `was_woken`.
        return Woken(runs, left_rank=last[0][0], cursors=first[0][1])

    def take_first(self, slots: int) -> list[Run] | None:
        """Claim and return the queue's first unlocked runs. Return None if a limit or a pause may apply."""
        rows = self._fetch("update_claimed_from_front", slots=None if self._woken else slots)
        return _sort_runs(rows) if rows else None

    def take_after(self, cursor: GroupCursor, slots: int) -> tuple[list[Run], list[Candidate]]:
        """Claim up to `slots` unlocked runs that follow the queue position `cursor`.

        Return (claimed runs, all runs that were read). The caller needs the latter to advance the cursor.
        """
        position = {"rank": cursor.rank, "line": cursor.line, "most": cursor.limit}
        rows = self._fetch("update_claimed_after_cursor", slots=None if self._woken else slots, **position)
        rows.sort(key=itemgetter(1, 2))
        return _to_runs([row[3:] for row in rows]), [Candidate(*row[:3]) for row in rows]

    # Windows, which take no locks

    def add_first_window(self, size: int) -> Rows:
        """Buffer a query for the first `size` queued runs. Return a list that `send()` fills."""
        return self.add("select_waiting_runs", rank=HEAD[0], line=HEAD[1], size=size)

    def add_window(self, after: Position, size: int, stretch: int, excluded: Exclusions) -> Rows:
        """Buffer a query for the next `size` queued runs that aren't excluded, scanning at most `stretch`.

        If the scan is cut short, a last row without an id has the queue position at which to resume it.
        """
        # In SQL, '' stands for the null partition and the null key.
        partitions = [name or "" for name in excluded.partitions]
        partitions += filter_groups(excluded.groups, PARTITION)
        key_groups = [group[2:] for group in excluded.groups if not group.startswith(PARTITION)]
        bounds = {"rank": after[0], "line": after[1], "size": size, "stretch": stretch}
        skipped = {"partitions": text_array(partitions), "key_groups": text_array(key_groups)}
        return self.add("select_waiting_except_full", keys=SEPARATOR.join(excluded.keys), **bounds, **skipped)

    def list_groups(self, after: str | None, count: int, full: Sequence[str]) -> Rows:
        """Return one page of the partitions or limit keys that have queued runs, sorted by name."""
        # Groups in `full` are omitted, unless one ends the page: the next page starts after its name.
        return self._fetch("select_waiting_groups", after=after, groups=count, full=SEPARATOR.join(full))

    def read_groups(self, starts: Sequence[GroupCursor], excluded_keys: Sequence[str]) -> Rows:
        """Read the next queued runs of several partitions or limit keys, each from its own cursor."""
        # Unlike add_cursor_window(), this continues into lower priorities.
        return self._fetch(
            "select_waiting_of_groups", keys=SEPARATOR.join(excluded_keys), **_to_columns(starts)
        )

    def add_cursor_window(
        self, cursors: Sequence[GroupCursor], excluded_keys: list[str], *, by_group: bool
    ) -> Rows:
        """Buffer a query for the queued runs after each cursor. Return a list that `send()` fills."""
        # Each cursor reads only its own priority and, with `by_group`, its own partition or limit key.
        statement = "select_waiting_of_groups_after_cursor" if by_group else "select_waiting_after_cursor"
        return self.add(statement, keys=excluded_keys, **_to_columns(cursors))

    # Planned claims

    def take_planned(
        self,
        ids: list[str],
        starts: Sequence[tuple[str, str]] = (),
        *,
        has_limits: bool = False,
        commits: bool = False,
    ) -> list[Run]:
        """Claim and return all these runs, or none if any is locked, no longer queued or over its limit."""
        # With `has_limits`, the caller must have added select_plan_fits.
        rows = self.add("update_claimed_planned", ids=text_array(ids), has_limits=has_limits)
        if starts:  # Count each run toward its rate limits.
            started, buckets = zip(*starts, strict=True)
            self.add("insert_starts_of_claim", ids=text_array(started), buckets=text_array(buckets))
        if commits:
            self.add_all([("commit", {})])
        self.send()
        runs = {run.id: run for run in _to_runs(rows)}
        return [runs[run_id] for run_id in ids if run_id in runs]

    def lock_runs(self, ids: list[str]) -> tuple[set[str], set[str]]:
        """Try to lock these queued runs. Return (ids locked here, ids locked by other transactions)."""
        locked = self.add("lock_planned_runs", ids=text_array(ids))
        queued = self._fetch("select_still_waiting", ids=text_array(ids))
        ours = {run_id for (run_id,) in locked}
        return ours, {run_id for (run_id,) in queued} - ours


def _to_runs(rows: Rows) -> list[Run]:
    return [Run.from_row(row) for row in rows if row[0] is not None]


def _sort_runs(rows: Rows) -> list[Run]:
    return sorted(_to_runs(rows), key=lambda run: (run.rank, run.seq or 0))


def _to_columns(cursors: Sequence[GroupCursor]) -> dict[str, str]:
    groups, *numbers = zip(*cursors, strict=True)
    ranks, lines, limits = map(statements.plain_array, numbers)
    return {"groups": text_array(groups), "ranks": ranks, "lines": lines, "limits": limits}
