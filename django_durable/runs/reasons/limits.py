"""Explains which limits keep a queued run from starting, with the same counts and rules as a claim."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import cached_property
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import Count, Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from django_durable.claims.in_flight import InFlight
from django_durable.claims.numbers import OldestInFlight
from django_durable.claims.rates import seconds_to_next_start
from django_durable.claims.usage import UsageCounter
from django_durable.core.run import FOR_CHILDREN
from django_durable.core.states import Status
from django_durable.database.statements import aware
from django_durable.models import Executor, Queue, WorkflowStatus
from django_durable.models.limit import KeyLimit, RateWaiter, count_usage, read_limits
from django_durable.planner.limits import ScopeLimits, ScopeUsage, get_queue_of_bucket
from django_durable.planner.ordering import StoppedBy
from django_durable.runs.reasons.causes import Cause, Reason, format_rate, format_time
from django_durable.runs.shown_keys import show_key, show_limit_key

MAX_HOLDERS = 5  # the maximum number of runs that a reason lists as holding a limit
# If more runs than this hold a limit, don't check whether they block each other.
MAX_EXAMINED = 200
MANY_SLOTS = 100
NO_EXECUTOR = UUID(int=0)
NOTHING_STOPPED = StoppedBy(queue_ended=False, slots=False, queue=False, partitions=(), limit_keys=())


class Scope(NamedTuple):
    """The runs that share a set of limits: those of one queue, one queue partition or one limit key."""

    name: str
    limits: ScopeLimits
    runs: QuerySet[Any]  # These count toward the limit while they are in flight.
    names: dict[str, Any]  # the name of the queue or the limit key, for a link


class FullLimits:
    """Explains which concurrency or rate limits have been reached and keep runs of one queue from starting.

    It checks the limits of the queue, of its partitions and of the runs' limit keys.
    """

    def __init__(self, queue: Queue, runs: Sequence[WorkflowStatus], using: str) -> None:
        """Load the current usage and remaining capacity of every limit that applies to `runs`."""
        self.queue = queue
        self.using = using
        self.limits = queue.as_limits
        # Count as an idle worker would if it tried to claim the runs.
        in_flight = InFlight(queue.name, self.limits, NO_EXECUTOR, OldestInFlight())
        self.counter = UsageCounter(in_flight, MANY_SLOTS, using=using)
        self.counter.read({run.limit_key for run in runs}, {run.partition_key for run in runs})
        self.capacity = self.counter.capacity
        self._reasons: dict[tuple[str, str | None], list[Reason]] = {}

    def explain(self, run: WorkflowStatus) -> Iterator[Reason]:
        """Yield a reason for each limit that has no capacity for this run."""
        if self.capacity.queue is not None and self.capacity.queue <= 0:
            yield from self._once("queue", None, lambda: self._explain_queue(run.clock))
        partition, key = run.partition_key, run.limit_key
        if self.capacity.of_partition(partition).is_full:
            yield from self._once("partition", partition, lambda: self._explain_partition(run))
        if key is not None and self.capacity.keys.get(key, 1) <= 0:
            yield from self._once("key", key, lambda: self._explain_key(key, run))

    def _once(self, kind: str, name: str | None, find: Callable[[], Iterator[Reason]]) -> list[Reason]:
        """Call `find()` only once for each queue, partition or limit key, and cache the reasons it yields."""
        if (kind, name) not in self._reasons:
            self._reasons[kind, name] = list(find())
        return self._reasons[kind, name]

    def explain_worker_limit(self, run: WorkflowStatus, workers: Sequence[Executor]) -> Reason | None:
        """Return a reason if every worker has reached the per-worker limit of the queue or the partition."""
        most, of_partition = self.limits.worker_concurrency, self.limits.partition_worker_concurrency
        if not workers or (most is None and of_partition is None):
            return None
        mine = Count("pk", filter=_in_partition(run.partition_key))
        running = self._runs().filter(claim_seq__isnull=False, executor__in=[worker.pk for worker in workers])
        rows = running.order_by().values_list("executor").annotate(runs=Count("pk"), of_partition=mine)
        full = [
            executor
            for executor, runs, of_its_partition in rows
            if (most is not None and runs >= most)
            or (of_partition is not None and of_its_partition >= of_partition)
        ]
        if len(full) < len(workers):
            return None
        text = _("Every worker has reached the per-worker limit of queue '%(queue)s'.")
        return Reason(
            cause=Cause.WORKERS_FULL,
            text=text % {"queue": self.queue.name},
            limit=most,
            queue=self.queue.name,
            holders=_longest(running),
        )

    def _explain_queue(self, now: datetime) -> Iterator[Reason]:
        names = {"queue": self.queue.name}
        scope = Scope(_("queue '%(queue)s'") % names, self.limits.of_queue, self._runs(), names)
        return self._explain_scope(scope, self.counter.usage.queue, NOTHING_STOPPED._replace(queue=True), now)

    def _explain_partition(self, run: WorkflowStatus) -> Iterator[Reason]:
        partition, names = run.partition_key, {"queue": self.queue.name}
        words = {"partition": show_key(run, "partition_key") or "", **names}
        name = _("partition '%(partition)s' of queue '%(queue)s'") % words
        scope = Scope(name, self.limits.of_partition, self._runs().filter(_in_partition(partition)), names)
        stopped = NOTHING_STOPPED._replace(partitions=(partition,))
        return self._explain_scope(scope, self.counter.usage.partitions[partition], stopped, run.clock)

    def _explain_key(self, key: str, run: WorkflowStatus) -> Iterator[Reason]:
        shown = show_key(run, "limit_key") or key
        limit, use = self._limits_of_keys[key], self._usage_of_keys[key]
        runs = WorkflowStatus.objects.using(self.using).filter(limit_key=key)
        scope = Scope(_("limit key '%(key)s'") % {"key": shown}, limit.as_limits, runs, {"limit_key": shown})
        found = list(self._explain_scope(scope, use, NOTHING_STOPPED._replace(limit_keys=(key,)), run.clock))
        if limit.held_until is not None:
            yield explain_hold(shown, limit.held_until)
        elif not found and RateWaiter.objects.using(self.using).filter(key=key).exists():
            text = _("Steps of other runs are waiting for limit key '%(key)s', and go first.") % {
                "key": shown
            }
            yield Reason(cause=Cause.RATE_FULL, text=text, limit=limit.max_starts, limit_key=shown)
        yield from found

    def _explain_scope(
        self, scope: Scope, use: ScopeUsage, stopped: StoppedBy, now: datetime
    ) -> Iterator[Reason]:
        limits = scope.limits
        if limits.concurrency is not None and use.fleet >= limits.concurrency:
            yield self._full(scope, use.fleet, limits.concurrency)
        if limits.rate_limit is not None and use.starts >= limits.rate_limit:
            yield _rate(scope, use.starts, self._opens(stopped, now))

    @cached_property
    def _limits_of_keys(self) -> dict[str, KeyLimit]:
        return read_limits([key for key, free in self.capacity.keys.items() if free <= 0], self.using)

    @cached_property
    def _usage_of_keys(self) -> dict[str, ScopeUsage]:
        return count_usage(self._limits_of_keys.values(), self.using)

    def _runs(self) -> QuerySet[Any]:
        runs: QuerySet[Any] = WorkflowStatus.objects.using(self.using).filter(queue=self.queue.name)
        return runs

    def _opens(self, stopped: StoppedBy, now: datetime) -> datetime | None:
        seconds = seconds_to_next_start(self.queue.name, self.limits, stopped, 0.0, self.using)
        return None if seconds is None else now + timedelta(seconds=max(seconds, 0.0))

    def _full(self, scope: Scope, count: int, most: int) -> Reason:
        if most <= 0:
            return _zero(scope.name, scope.names)
        words = {"count": count, "most": most, "name": scope.name}
        facts: dict[str, Any] = {"used": count, "limit": most, **scope.names}
        running = scope.runs.filter(claim_seq__isnull=False)
        holders = list(running.only("status", "wake_at", "wait_topic")[: MAX_EXAMINED + 1])
        if _blocks_itself(scope, holders):
            return Reason(
                cause=Cause.LIMIT_BLOCKS_ITSELF,
                text=_("Deadlock: the runs that fill the limit of %(name)s wait for runs that it blocks.")
                % words,
                todo=_("raise the limit, or give the children another queue or limit key."),
                holders=_longest(scope.runs),
                **facts,
            )
        text = _("Concurrency limit reached for %(name)s (%(count)s of %(most)s running).") % words
        waiting = sum(holder.status == Status.WAITING for holder in holders)
        if waiting:
            more = ngettext("%(count)s of these is waiting.", "%(count)s of these are waiting.", waiting)
            text += " " + more % {"count": f"{waiting}{'+' if len(holders) > MAX_EXAMINED else ''}"}
        return Reason(
            cause=Cause.LIMIT_FULL,
            text=text,
            since=running.order_by("-claim_seq").values_list("started_at", flat=True).first(),
            holders=_longest(scope.runs),
            **facts,
        )


def explain_waiting_steps(workflows: Mapping[str, str], using: str) -> dict[str, list[Reason]]:
    """Return {run id: reasons} for the runs that have a step waiting on a rate-limited or paused limit key.

    Each run gets one reason per key, even if several of its steps wait for that key. `workflows` has the
    name of each run's workflow, by run id.
    """
    waiters = RateWaiter.objects.using(using).filter(workflow_id__in=list(workflows))
    first = list(waiters.order_by("workflow_id", "key", "id").distinct("workflow_id", "key"))
    limits = read_limits({waiter.key for waiter in first}, using) if first else {}
    found: dict[str, list[Reason]] = {}
    for waiter in first:
        limit, due = limits[waiter.key], aware(waiter.due_at)
        key = show_limit_key(limit.key, using, workflows[str(waiter.workflow_id)])
        if limit.held_until is not None:
            hold = explain_hold(key, limit.held_until)
            text = _("Step %(step)s is waiting.") % {"step": waiter.step}
            reason = replace(hold, text=f"{text} {hold.text}")
        elif limit.rate is not None and due.timestamp() > limit.now:
            if queue := get_queue_of_bucket(limit.key):
                text = _("Step %(step)s is waiting for a rate limit of queue '%(queue)s' (%(rate)s).")
            else:
                text = _("Step %(step)s is waiting for the rate limit of key '%(key)s' (%(rate)s).")
            text %= {"step": waiter.step, "key": key, "queue": queue, "rate": format_rate(*limit.rate)}
            names: dict[str, Any] = {"queue": queue} if queue else {"limit_key": key}
            reason = Reason(cause=Cause.RATE_FULL, text=text, until=due, limit=limit.max_starts, **names)
        else:
            continue
        found.setdefault(str(waiter.workflow_id), []).append(reason)
    return found


def explain_hold(key: str, held_until: float) -> Reason:
    until = datetime.fromtimestamp(held_until, UTC)
    text = _("Limit key '%(key)s' is on hold until %(time)s.") % {"key": key, "time": format_time(until)}
    return Reason(cause=Cause.LIMIT_HELD, text=text, until=until, limit_key=key)


def _in_partition(partition: str | None) -> Q:
    return Q(partition_key__isnull=True) if partition is None else Q(partition_key=partition)


def _rate(scope: Scope, starts: int, opens: datetime | None) -> Reason:
    rate = scope.limits.rate
    if rate is None or rate.limit <= 0:
        return _zero(scope.name, scope.names)
    words = {"rate": format_rate(rate.limit, rate.period), "name": scope.name}
    text = _("Rate limit reached for %(name)s (%(rate)s).") % words
    return Reason(cause=Cause.RATE_FULL, text=text, until=opens, used=starts, limit=rate.limit, **scope.names)


def _zero(name: str, names: dict[str, Any]) -> Reason:
    text = _("The limit for %(name)s is 0.") % {"name": name}
    return Reason(cause=Cause.LIMIT_IS_ZERO, text=text, todo=_("raise the limit."), limit=0, **names)


def _longest(runs: QuerySet[Any]) -> tuple[str, ...]:
    running = runs.filter(claim_seq__isnull=False)
    return tuple(running.order_by("claim_seq").values_list("pk", flat=True)[:MAX_HOLDERS])


def _blocks_itself(scope: Scope, holders: Sequence[WorkflowStatus]) -> bool:
    """Return whether the runs that fill a limit are deadlocked.

    That is the case if each of them waits only for runs that also count toward it, or that it keeps from
    starting.
    """
    if not 0 < len(holders) <= MAX_EXAMINED:
        return False
    awaited = Q()
    for holder in holders:
        waits_for = _awaited(holder)
        if waits_for is None:
            return False
        awaited |= waits_for
    others = scope.runs.model._default_manager.using(scope.runs.db).filter(awaited, completed_at=None)
    needs_slot = scope.runs.filter(claim_seq__isnull=True, status__in=[Status.ENQUEUED, Status.DELAYED])
    free = others.exclude(pk__in=[holder.pk for holder in holders]).exclude(pk__in=needs_slot.values("pk"))
    return not free.exists()


def _awaited(holder: WorkflowStatus) -> Q | None:
    """Return a Q object for the runs that this run awaits, or None if it isn't waiting solely for runs."""
    if holder.status != Status.WAITING or holder.wake_at is not None:
        return None
    if holder.topic.run:
        return Q(pk=holder.topic.run)
    return Q(parent=holder.pk) if holder.topic == FOR_CHILDREN else None
