"""Explains which limits keep a queued run from starting, with the same counts and rules as a claim."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import Count, Q, QuerySet
from django.utils.translation import gettext as _

from django_durable.claims.count_from_oldest import OldestInFlight
from django_durable.claims.count_running import UsageCounter
from django_durable.claims.rate_limits import seconds_to_next_start
from django_durable.claims.waiting_reasons import Cause, Reason
from django_durable.durations import in_words
from django_durable.models import Executor, Limit, Queue, WorkflowStatus
from django_durable.queues.limits_reached import StoppedBy
from django_durable.statuses import Status

MOST_HOLDERS = 5  # the most runs that a reason names as holding a limit
MOST_EXAMINED = 200  # a limit with more holders is not checked for whether they block each other
MANY_SLOTS = 100
NOBODY = UUID(int=0)
NOTHING_STOPPED = StoppedBy(queue_ended=False, slots=False, queue=False, partitions=(), limit_keys=())


class Bucket(NamedTuple):
    """One concurrency limit: its name in messages, its maximum, and the runs that it covers."""

    name: str
    most: int
    runs: QuerySet[Any]  # these count toward the limit while they are in flight
    names: dict[str, Any]  # the name of the queue or the limit key, for a link


class FullLimits:
    """Finds the full limits of one queue, its partitions and the limit keys of its runs."""

    def __init__(self, queue: Queue, runs: Sequence[Any], using: str) -> None:
        """Count the limits of all these runs at once, as an idle worker would."""
        self.queue = queue
        self.using = using
        self.limits = queue.as_limits
        self.counter = UsageCounter(
            queue.name, self.limits, MANY_SLOTS, executor=NOBODY, using=using, oldest=OldestInFlight()
        )
        self.counter.read({run.limit_key for run in runs}, {run.partition_key for run in runs})
        self.capacity = self.counter.capacity
        self._reasons: dict[tuple[str, str | None], list[Reason]] = {}

    def of(self, run: Any) -> Iterator[Reason]:
        """Yield a reason for each limit that has no capacity for this run."""
        if self.capacity.queue is not None and self.capacity.queue <= 0:
            yield from self._once("queue", None, lambda: self._of_queue(run.clock))
        partition, key = run.partition_key, run.limit_key
        if self.capacity.of_partition(partition).is_full:
            yield from self._once("partition", partition, lambda: self._of_partition(partition, run.clock))
        if key is not None and self.capacity.keys.get(key, 1) <= 0:
            yield from self._once("key", key, lambda: self._of_key(key, run.clock))

    def _once(self, kind: str, name: str | None, find: Callable[[], Iterator[Reason]]) -> list[Reason]:
        """Return the reasons for one limit, cached for all runs that share it."""
        if (kind, name) not in self._reasons:
            self._reasons[kind, name] = list(find())
        return self._reasons[kind, name]

    def of_workers(self, run: Any, workers: Sequence[Executor]) -> Reason | None:
        """Return a reason if each of the workers is at the per-worker limit of queue or partition."""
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
        text = _("Each worker of queue '%(queue)s' has as many of its runs as one worker may.")
        return Reason(
            cause=Cause.WORKERS_FULL,
            text=text % {"queue": self.queue.name},
            limit=most,
            queue=self.queue.name,
            holders=_longest(running),
        )

    def _of_queue(self, now: datetime) -> Iterator[Reason]:
        limits, name = self.limits, _("queue '%(queue)s'") % {"queue": self.queue.name}
        use, names = self.counter.usage.queue, {"queue": self.queue.name}
        if limits.concurrency is not None and use.fleet >= limits.concurrency:
            yield self._full(Bucket(name, limits.concurrency, self._runs(), names), use.fleet)
        if limits.rate_limit is not None and use.starts >= limits.rate_limit:
            opens = self._opens(NOTHING_STOPPED._replace(queue=True), now)
            yield _rate(name, (use.starts, limits.rate_limit, limits.rate_period), opens, names)

    def _of_partition(self, partition: str | None, now: datetime) -> Iterator[Reason]:
        limits, use = self.limits, self.counter.usage.partitions[partition]
        name = _("partition '%(partition)s' of queue '%(queue)s'") % {
            "partition": partition or "",
            "queue": self.queue.name,
        }
        names = {"queue": self.queue.name}
        if limits.partition_concurrency is not None and use.fleet >= limits.partition_concurrency:
            runs = self._runs().filter(_in_partition(partition))
            yield self._full(Bucket(name, limits.partition_concurrency, runs, names), use.fleet)
        if limits.partition_rate_limit is not None and use.starts >= limits.partition_rate_limit:
            opens = self._opens(NOTHING_STOPPED._replace(partitions=(partition,)), now)
            rate = (use.starts, limits.partition_rate_limit, limits.partition_rate_period)
            yield _rate(name, rate, opens, names)

    def _of_key(self, key: str, now: datetime) -> Iterator[Reason]:
        limit = self._limits_of_keys.get(key)
        if limit is None:  # deleted meanwhile
            return
        name, names = _("limit key '%(key)s'") % {"key": key}, {"limit_key": key}
        runs = WorkflowStatus.objects.using(self.using).filter(limit_key=key)
        if limit.max_running is not None:
            count = runs.filter(claim_seq__isnull=False).count()
            if count >= limit.max_running:
                yield self._full(Bucket(name, limit.max_running, runs, names), count)
        if limit.max_starts is not None:
            opens = self._opens(NOTHING_STOPPED._replace(limit_keys=(key,)), now)
            if opens is not None or limit.max_starts <= 0:
                yield _rate(name, (limit.max_starts, limit.max_starts, limit.window), opens, names)

    @cached_property
    def _limits_of_keys(self) -> dict[str, Limit]:
        full = [key for key, free in self.capacity.keys.items() if free <= 0]
        return {limit.key: limit for limit in Limit.objects.using(self.using).filter(pk__in=full)}

    def _runs(self) -> QuerySet[Any]:
        runs: QuerySet[Any] = WorkflowStatus.objects.using(self.using).filter(queue=self.queue.name)
        return runs

    def _opens(self, stopped: StoppedBy, now: datetime) -> datetime | None:
        seconds = seconds_to_next_start(self.queue.name, self.limits, stopped, 0.0, self.using)
        return None if seconds is None else now + timedelta(seconds=max(seconds, 0.0))

    def _full(self, bucket: Bucket, count: int) -> Reason:
        if bucket.most <= 0:
            return _zero(bucket.name, bucket.names)
        words = {"count": count, "most": bucket.most, "name": bucket.name}
        facts: dict[str, Any] = {"used": count, "limit": bucket.most, **bucket.names}
        if _blocks_itself(bucket):
            return Reason(
                cause=Cause.LIMIT_BLOCKS_ITSELF,
                text=_("All %(most)s places of %(name)s are held by runs that wait for runs without one.")
                % words,
                todo=_("raise the limit, or start the children under another queue or limit key."),
                holders=_longest(bucket.runs),
                **facts,
            )
        text = _("%(count)s of %(most)s run for %(name)s.") % words
        latest = bucket.runs.filter(claim_seq__isnull=False).order_by("-claim_seq")
        return Reason(
            cause=Cause.LIMIT_FULL,
            text=text,
            since=latest.values_list("started_at", flat=True).first(),
            holders=_longest(bucket.runs),
            **facts,
        )


def _in_partition(partition: str | None) -> Q:
    return Q(partition_key__isnull=True) if partition is None else Q(partition_key=partition)


def _rate(
    name: str, rate: tuple[int, int, timedelta | None], opens: datetime | None, names: dict[str, Any]
) -> Reason:
    starts, most, period = rate
    if most <= 0:
        return _zero(name, names)
    text = _("%(count)s of %(most)s starts in %(period)s for %(name)s.") % {
        "count": starts,
        "most": most,
        "period": in_words(period or timedelta()),
        "name": name,
    }
    return Reason(cause=Cause.RATE_FULL, text=text, until=opens, used=starts, limit=most, **names)


def _zero(name: str, names: dict[str, Any]) -> Reason:
    text = _("The limit of %(name)s is 0.") % {"name": name}
    return Reason(cause=Cause.LIMIT_IS_ZERO, text=text, todo=_("raise the limit."), limit=0, **names)


def _longest(runs: QuerySet[Any]) -> tuple[str, ...]:
    running = runs.filter(claim_seq__isnull=False)
    return tuple(running.order_by("claim_seq").values_list("pk", flat=True)[:MOST_HOLDERS])


def _blocks_itself(bucket: Bucket) -> bool:
    """Return whether all holders of a limit wait only for runs that hold it too, or need it to start."""
    running = bucket.runs.filter(claim_seq__isnull=False)
    holders = list(running.values("pk", "status", "wake_at", "wait_topic")[: MOST_EXAMINED + 1])
    if not 0 < len(holders) <= MOST_EXAMINED:
        return False
    awaited = Q()
    for holder in holders:
        waits_for = _awaited(holder)
        if waits_for is None:
            return False
        awaited |= waits_for
    others = bucket.runs.model._default_manager.using(bucket.runs.db).filter(awaited, completed_at=None)
    needs_a_place = bucket.runs.filter(claim_seq__isnull=True, status__in=[Status.ENQUEUED, Status.DELAYED])
    free = others.exclude(pk__in=[holder["pk"] for holder in holders]).exclude(
        pk__in=needs_a_place.values("pk")
    )
    return not free.exists()


def _awaited(holder: dict[str, Any]) -> Q | None:
    """Return a filter for the runs that the holder waits for, or None if it can go on without them."""
    if holder["status"] != Status.WAITING or holder["wake_at"] is not None:
        return None
    kind, _space, workflow_id = (holder["wait_topic"] or "").partition(" ")
    if kind == "run":
        return Q(pk=workflow_id)
    return Q(parent=holder["pk"]) if kind == "children" else None
