"""Prometheus metrics for all queues, read from the database, and for the runs of this process."""

import logging
import os
from collections.abc import Callable, Collection, Iterator
from datetime import timedelta
from functools import partial
from types import NoneType
from typing import Any

from django.db import Error
from prometheus_client import REGISTRY, CollectorRegistry, Counter, Histogram, start_http_server
from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.multiprocess import MultiProcessCollector
from prometheus_client.registry import Collector

from django_durable.core.run import (
    Cancelled,
    Completed,
    Deferred,
    Failed,
    NoLongerOwned,
    Quarantined,
    Waiting,
)
from django_durable.database import routing
from django_durable.database.statements import aware
from django_durable.instrumentation import Span, subscribe
from django_durable.models import Executor, Limit
from django_durable.models.limit import count_pattern_usage, count_usage, read_limits
from django_durable.models.pause import read_pauses
from django_durable.models.schedule import Schedule
from django_durable.runs.lines import find_stuck_lines
from django_durable.runs.stats import MAX_COUNTED, count_unfinished, queues_at_work

MAX_LIMITS = 1000  # A limit key per customer would otherwise create too many time series.
SECONDS = (0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300, 1800, 3600)
OUTCOME_LABELS: dict[type, str] = {
    Completed: "completed",
    Failed: "failed",
    Cancelled: "cancelled",
    Quarantined: "parked",
    Deferred: "deferred",
    Waiting: "waiting",
    NoLongerOwned: "overtaken",
    NoneType: "broken_off",
}

logger = logging.getLogger("django_durable.metrics")


class Fleet(Collector):
    """A Prometheus collector that reads the state of queues, limits, workers and schedules from the database.

    Every process would report the same values, so register it in only one.
    """

    def collect(self) -> Iterator[Metric]:
        """Yield the metrics. If there are several databases, each sample has a `database` label."""
        families: dict[str, Metric] = {}
        for using, metrics in self._collect_databases().items():
            label = {"database": using} if routing.has_several() else {}
            for metric in metrics:
                family = families.setdefault(
                    metric.name, Metric(metric.name, metric.documentation, metric.type)
                )
                family.samples += [each._replace(labels=each.labels | label) for each in metric.samples]
        yield from families.values()

    def _collect_databases(self) -> dict[str, list[Metric]]:
        """Read each database's metrics, marking unreachable ones as down. Raise if all are unreachable."""
        found: dict[str, list[Metric]] = {}
        errors = []
        for using in routing.visible():
            try:
                found[using] = [*self._collect_database(using), _database_up(1)]
            except Error as error:
                extra = {"event": "scrape_failed", "database": using}
                logger.warning("Could not read metrics from database %r: %s", using, error, extra=extra)
                found[using] = [_database_up(0)]
                errors.append(error)
        if len(errors) == len(found):
            raise errors[0]
        return found

    def _collect_database(self, using: str) -> Iterator[Metric]:
        waiting = _gauge("queue_waiting_runs", f"Runs that are queued or due, counted up to {MAX_COUNTED}.")
        running = _gauge("queue_running_runs", f"Running runs, counted up to {MAX_COUNTED}.")
        oldest = _gauge("queue_oldest_seconds", "How long the oldest queued or due run has waited.")
        paused = _gauge("queue_paused", "1 while the queue is paused.")
        limit = _gauge("queue_limit_runs", "The queue's concurrency limit, if it has one.")
        for queue in queues_at_work(using):
            if queue.concurrency is not None:
                limit.add_metric([queue.name], queue.concurrency)
            waiting.add_metric([queue.name], queue.waiting)
            running.add_metric([queue.name], queue.running)
            oldest.add_metric([queue.name], queue.waited.total_seconds() if queue.waited else 0)
            paused.add_metric([queue.name], queue.is_paused)
        yield from (waiting, running, limit, oldest, paused)
        yield from _collect_pauses(using)
        yield from _collect_limits(using)
        stuck = _gauge("limit_key_stuck_seconds", "How long the ordered runs have been stuck.", "limit_key")
        lines = find_stuck_lines(using, timedelta(minutes=1), MAX_LIMITS)
        # Hidden keys may look alike. The one that has been stuck the longest stands for them.
        for key, line in {line.shown_key: line for line in reversed(lines)}.items():
            stuck.add_metric([key], line.stuck_for.total_seconds())
        yield stuck
        alive = Executor.objects.using(using).alive().filter(is_worker=True).count()
        yield GaugeMetricFamily("durable_workers", "Worker processes that are alive.", alive)
        fired = _gauge(
            "schedule_last_run_timestamp_seconds",
            "The schedule's last occurrence that started a run.",
            "schedule",
        )
        for name, instant in Schedule.objects.using(using).values_list("name", "last_fired_at"):
            if instant is not None:
                fired.add_metric([name], aware(instant).timestamp())
        yield fired


def _collect_pauses(using: str) -> Iterator[Metric]:
    paused = _gauge("workflow_paused", "1 while the workflow or task is paused.", "workflow")
    runs = _gauge(
        "workflow_paused_runs", f"Unfinished runs of a paused name, counted up to {MAX_COUNTED}.", "workflow"
    )
    for name in sorted({pause.name for pause in read_pauses(using)}):  # A task can be paused and on hold.
        unfinished, _running = count_unfinished(name, using)
        paused.add_metric([name], 1)
        runs.add_metric([name], unfinished)
    yield from (paused, runs)


def _collect_limits(using: str) -> Iterator[Metric]:
    """Yield two gauges: the number of running runs for each limit key, and the key's concurrency limit.

    Queued runs aren't reported, because counting them would require a scan of the whole backlog.
    """
    running = _gauge("limit_key_running_runs", "Runs that count toward the limit.", "limit_key")
    limit = _gauge("limit_key_limit_runs", "The key's concurrency limit across all queues.", "limit_key")
    limits = Limit.objects.using(using).values_list("key", "max_running", "pattern")[:MAX_LIMITS]
    exact = read_limits(
        [key for key, most, is_pattern in limits if most is not None and not is_pattern], using
    )
    runs = {key: use.fleet for key, use in count_usage(exact.values(), using).items()}
    of_patterns = count_pattern_usage({key for key, _, is_pattern in limits if is_pattern}, {}, using)
    runs |= {key: busiest for key, (busiest, _, _) in of_patterns.items()}
    for key, most, _ in limits:
        if most is not None:
            running.add_metric([key], runs.get(key, 0))
            limit.add_metric([key], most)
    yield from (running, limit)


def _database_up(value: int) -> Metric:
    return GaugeMetricFamily("durable_database_up", "1 if the database answered this scrape.", value)


def _gauge(name: str, documentation: str, label: str = "queue") -> GaugeMetricFamily:
    return GaugeMetricFamily(f"durable_{name}", documentation, labels=[label])


class Process:
    """Collects metrics about the runs that this process executes."""

    def __init__(self, registry: CollectorRegistry) -> None:
        counter, histogram = partial(Counter, registry=registry), partial(Histogram, registry=registry)
        self._runs = counter("durable_runs", "Executions in this process.", ["workflow", "queue", "outcome"])
        self._seconds = histogram("durable_run_seconds", "Execution times.", ["workflow"], buckets=SECONDS)
        self._failures = counter("durable_step_failures", "Failed step attempts.", ["workflow", "step"])
        self._recovered = counter("durable_recovered_runs", "Runs recovered from lost workers.")

    def __call__(self, span: Span) -> None:
        facts = span.facts
        if span.name == "workflow":
            outcome = facts.get("outcome")
            ended = OUTCOME_LABELS[type(outcome)]
            self._runs.labels(facts["workflow"], facts["queue"], ended).inc()
            self._seconds.labels(facts["workflow"]).observe(span.seconds)
        elif span.name == "step.failed":
            self._failures.labels(facts.get("workflow", ""), facts["step"]).inc()
        elif span.name == "recovery":
            self._recovered.inc(facts["returned"])


class SharedMetrics(Collector):
    """Merges this process's metrics with those that all processes write to PROMETHEUS_MULTIPROC_DIR.

    The `durable_*` metrics come only from this process, so that summing over workers counts nothing twice.
    """

    def __init__(self, names: Collection[str] | None = None) -> None:
        self._files = MultiProcessCollector(None)  # type: ignore[no-untyped-call]
        self._names = names

    def collect(self) -> Iterator[Metric]:
        metrics = {metric.name: metric for metric in REGISTRY.collect()}
        for metric in self._files.collect():  # type: ignore[no-untyped-call]
            if not metric.name.startswith("durable_"):
                metrics[metric.name] = metric
        for metric in metrics.values():
            if self._names is not None:
                metric.samples = [each for each in metric.samples if each.name in self._names]
            if self._names is None or metric.samples:
                yield metric

    def restricted_registry(self, names: Collection[str]) -> SharedMetrics:
        """Return only the metrics with these names. prometheus_client calls this for a filtered request."""
        return SharedMetrics(names)


def connect(registry: CollectorRegistry = REGISTRY) -> Callable[[], None]:
    """Start collecting metrics for this process, and return a function that stops it."""
    return subscribe(Process(registry))


def serve(port: int, registry: CollectorRegistry = REGISTRY) -> Callable[[], None]:
    """Serve this process's metrics on a port from a thread. Return a function that stops the server."""
    is_shared = registry is REGISTRY and os.environ.get("PROMETHEUS_MULTIPROC_DIR")
    served: Any = SharedMetrics() if is_shared else registry
    server, thread = start_http_server(port, registry=served)
    disconnect = connect(registry)

    def stop() -> None:
        disconnect()
        server.shutdown()
        server.server_close()
        thread.join()

    return stop
