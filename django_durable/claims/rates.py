"""Applies rate limits to steps, and computes when a rate limit allows the next run to start.

A step that can't start yet joins a waiting list (`RateWaiter`), and is told when to ask again. A step counts
toward the rate when it is allowed to start, and a run when it is claimed (see `claims.usage`).

A step's retry also obeys the rates of its run. For those of a queue or a partition, the bucket takes the
place of the limit key.
"""

import json
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import partial
from typing import Any, NamedTuple

from django_durable.core.conf import settings
from django_durable.core.run import Fence
from django_durable.database import statements
from django_durable.database.locks import retry_while_locked
from django_durable.database.notifications import notify_workers
from django_durable.database.retry import bounded_transaction, is_in_transaction
from django_durable.database.statements import Rows, Statement, text_array
from django_durable.exceptions import InvalidLimit
from django_durable.models.limit import KeyLimit
from django_durable.planner.limits import (
    SEPARATOR,
    QueueLimits,
    get_queue_of_bucket,
    limit_bucket,
    rates_by_bucket,
    schedule_starts,
)
from django_durable.planner.ordering import StoppedBy

# Only this many partitions and keys are checked, in queue order. The rest wait for the queue's polling
# interval.
MAX_CHECKED = 100
MAX_LATENCY = 5.0  # seconds that a query may take to reach the server; beyond that, the next poll takes over
MAX_SCHEDULED = 100  # Waiters behind this many are spaced evenly, so that a request's cost is bounded.
FAR_BACK_DELAY = 2.0  # the minimum delay in seconds for those waiters, unless they are moved up
TIE_BREAK = 0.00001
LEAST_GAIN = 0.05  # A waiting step is rescheduled only if it can start this many seconds sooner.
READ_LIMIT = ("lock_limit_for_step", "select_limits_of_keys")


class StartRequest(NamedTuple):
    """A step's request for permission to start under the rate limits of one or more keys.

    `costs` maps each key to the units of its rate limit that the step uses. `call` identifies this call of
    the step on a waiting list, if it can't start yet.
    """

    costs: Mapping[str, int]
    step: str
    call: str
    workflow_id: str | None


class Answer(NamedTuple):
    """Says whether a rate-limited step may start now. It is the reply to a `StartRequest`.

    `due` is None if the step may start. Otherwise it is when to ask again, as a Unix timestamp on the
    database's clock, and `limit` is the one that the step waits for.
    """

    due: float | None
    limit: KeyLimit


class Line(NamedTuple):
    """A key's limit and the first steps that wait for it. Each waiter is a (call, cost, due) tuple."""

    limit: KeyLimit
    waiters: Rows

    def has(self, call: str) -> bool:
        return any(waiter == call for waiter, _cost, _due in self.waiters)


class Place(NamedTuple):
    """When a key's limit lets a step start, with the parameters for joining its waiting list."""

    due: float
    gap: float | None
    limit: KeyLimit


class OldestWaiters:
    """Caches the id of each limit key's oldest `RateWaiter` row, so that queries can skip deleted rows."""

    def __init__(self) -> None:
        self._ids: dict[tuple[str, str], int] = {}
        # The cache expires because a failover can make an id wrong. Until then, the only harm is that steps
        # may start out of order.
        self._expires = 0.0

    def get(self, key: str, using: str) -> int:
        return self._ids.get((key, using), 0) if time.monotonic() < self._expires else 0

    def dump(self, keys: Iterable[str], using: str) -> str:
        """Return {limit key: cached id of its oldest waiter} as JSON, for use in a query."""
        return json.dumps({key: self.get(key, using) for key in keys if (key, using) in self._ids})

    def record(self, key: str, oldest: int, using: str) -> None:
        if time.monotonic() >= self._expires:
            self._ids = {}
            self._expires = time.monotonic() + settings().full_discovery_interval
        self._ids[key, using] = oldest


oldest_waiters = OldestWaiters()


def seconds_to_next_start(
    queue: str, limits: QueueLimits, stopped: StoppedBy, began: float, using: str
) -> float | None:
    """Return the seconds until a rate limit lets another run start, or None if no rate limit was hit.

    The result is 0 or less if capacity has become free since the claim `began` (a monotonic time).
    """
    rates = rates_by_bucket(queue, limits, stopped.partitions[:MAX_CHECKED], of_queue=stopped.queue)
    keys = stopped.limit_keys[:MAX_CHECKED]
    if not (rates or keys):
        return None
    params = {
        "buckets": [bucket for bucket, _ in rates],
        "starts": [rate.limit for _, rate in rates],
        "seconds": [rate.period.total_seconds() for _, rate in rates],
        "keys": SEPARATOR.join(keys),
        "ago": time.monotonic() - began + MAX_LATENCY,
    }
    rows = statements.fetch("select_next_start_time", params, using)
    # Measure this after the query, or a limit that became free while it was being sent would be overlooked.
    ago = time.monotonic() - began
    return min((float(seconds) for (seconds,) in rows if seconds > -ago), default=None)


def take_start(request: StartRequest, using: str) -> Answer:
    """Ask whether a step may start now under all of its rate limits, and return an `Answer`.

    If it may, count it toward each of them. Otherwise, put it on the waiting list of the key that lets it
    start last. On the other lists, it would hold up steps that could start.

    Raise InvalidLimit if the step's cost exceeds what a rate limit allows in a whole period.
    """
    return retry_while_locked(partial(_take_start, request, using), using, request.workflow_id)


def _take_start(request: StartRequest, using: str) -> Answer:
    params: dict[str, Any] = {"call": request.call, "step": request.step, "workflow_id": request.workflow_id}
    is_final = not is_in_transaction(using)  # The caller's rollback could bring waiters back.
    with bounded_transaction(using):
        lines = [_lock_line(key, request.call, using, is_final=is_final) for key in sorted(request.costs)]
        if any(line.has(request.call) for line in lines):
            # It has waited in one line, so it goes first in the others. Otherwise, the first steps of two
            # lines could give way to each other forever.
            lines = [line if line.has(request.call) else line._replace(waiters=[]) for line in lines]
        if places := [place for line in lines if (place := _find_place(request, line, using))]:
            due, gap, limit = max(places, key=lambda place: place.due)
            params |= {"key": limit.key, "cost": request.costs[limit.key], "due": due, "gap": gap}
            ((due,),) = statements.fetch("insert_waiter", params, using)
            # This time is an estimate, not a reservation, so runs that wake late can't exceed the rate.
            return Answer(due, limit)
        writes: list[Statement] = [("delete_waiter", params)] if any(line.waiters for line in lines) else []
        rated = [line.limit.key for line in lines if line.limit.rate is not None]
        if buckets := [_get_bucket(key) for key in rated for _ in range(request.costs[key])]:
            writes.append(("insert_starts", {"buckets": buckets}))
        if writes:
            statements.send(writes, using)
        return Answer(None, lines[0].limit)


def _lock_line(key: str, call: str, using: str, *, is_final: bool) -> Line:
    params = {"key": key, "keys": text_array([key]), "call": call, "most": MAX_SCHEDULED}
    params |= {"oldest": oldest_waiters.get(key, using), "sequence": "durable_rate_waiter_id_seq"}
    reads = (*READ_LIMIT, "select_last_number", "select_oldest_waiter", "select_first_waiters")
    _, (row,), last, first, waiters = statements.fetch_all([(name, params) for name in reads], using)
    last_drawn = last[0][0] if last else None
    if is_final and last_drawn is not None:
        # Waiters are inserted only while their key is locked, so none can appear below this id.
        oldest_id = first[0][0] if first else last_drawn + 1
        oldest_waiters.record(key, oldest_id, using)
    return Line(KeyLimit(*row), waiters)


def _find_place(request: StartRequest, line: Line, using: str) -> Place | None:
    """Schedule the step among the waiters of a key. Return None if that key lets it start now."""
    limit, waiters = line
    own_cost = request.costs[limit.key]
    if limit.rate is not None and own_cost > limit.rate.limit:
        reason = f"step {request.step!r} costs {own_cost}, but the rate is only {limit.rate}"
        raise InvalidLimit(f"limit {limit.key!r}", reason)
    costs = {call: cost for call, cost, _ in waiters} | {request.call: own_cost}
    times = dict(zip(costs, _schedule(list(costs.values()), limit, using), strict=True))
    # Equal times are set slightly apart, so that their runs are claimed in order.
    dues = {call: start + TIE_BREAK * index for index, (call, start) in enumerate(times.items())}
    # Wake the steps that can now start sooner, for example because a run was cancelled. Every request
    # does this, so it is enough to wake the first step when a limit changes.
    earlier = {call: dues[call] for call, _, due in waiters if dues[call] < due - LEAST_GAIN}
    earlier.pop(request.call, None)
    _move_up(earlier, using)
    must_wait = times[request.call] > limit.now
    if len(costs) > MAX_SCHEDULED and (must_wait or limit.rate is not None):
        share = limit.rate and limit.rate.period.total_seconds() * own_cost / limit.rate.limit
        return Place(max(dues[request.call], limit.now + FAR_BACK_DELAY), share or TIE_BREAK, limit)
    return Place(dues[request.call], None, limit) if must_wait else None


def _get_bucket(key: str) -> str:
    return limit_bucket(key) if get_queue_of_bucket(key) is None else key


def wake_if_changed(calls: Collection[str], seen: Collection[KeyLimit], using: str) -> None:
    """Wake the waiting step `calls` if a rate limit or a pause has changed since they read it."""
    for key in {each.key for each in seen}:
        params = {"key": key, "keys": text_array([key])}
        with bounded_transaction(using):
            # This locks the limit, so it waits for any uncommitted change.
            _, (row,) = statements.fetch_all([(name, params) for name in READ_LIMIT], using)
            limit = KeyLimit(*row)
            before = {(each.rate, each.held_until) for each in seen if each.key == key}
            if before != {(limit.rate, limit.held_until)}:
                _move_up(dict.fromkeys(calls, limit.now), using)


def _move_up(dues: Mapping[str, float], using: str) -> None:
    if not dues:
        return
    params = {"calls": text_array(dues), "dues": list(dues.values())}
    moved = statements.fetch("update_waiters_earlier", params, using)
    if moved:
        notify_workers(using)


def _schedule(costs: list[int], limit: KeyLimit, using: str) -> list[float]:
    """Return the earliest time at which each waiting step call may start under this limit.

    `costs` says how many units of the rate limit each call uses, in the order in which they wait.
    """
    first = limit.held_until or limit.now
    rate = limit.rate
    if rate is None:
        return [first] * len(costs)
    costs = [min(cost, rate.limit) for cost in costs]  # The limit may have been lowered since they asked.
    params = {"bucket": _get_bucket(limit.key), "now": limit.now, "seconds": rate.period.total_seconds()}
    params |= {"most": rate.limit, "needed": min(sum(costs), rate.limit)}
    expiries = [expiry for (expiry,) in statements.fetch("select_expiring_starts", params, using)]
    return schedule_starts(costs, rate, expiries[::-1], first)


def uncount_starts(fences: Sequence[Fence], using: str) -> None:
    """Stop counting runs toward their rate limits, because they were claimed but never started.

    `fences` has the id and claim token of each run. Call this first in the transaction that returns the runs
    to their queues.
    """
    if fences:
        params = {
            "ids": [fence.workflow_id for fence in fences],
            "tokens": [fence.token for fence in fences],
        }
        statements.change("delete_starts_taken_back", params, using)
