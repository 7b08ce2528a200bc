"""The Prometheus metrics for all queues and for a single process."""

import re
import socket
from datetime import UTC, datetime, timedelta
from typing import get_args
from urllib.request import urlopen

import pytest
from django.db.models.functions import Now

from django_durable import control, step, workflow
from django_durable.core.run import Outcome
from django_durable.models import Limit, Queue, Schedule, WorkflowStatus
from django_durable.testing import drain
from tests.factories import ExecutorFactory
from tests.meta.tree import ROOT
from tests.support.worker_jobs import claim_ready

prometheus_client = pytest.importorskip("prometheus_client")
metrics = pytest.importorskip("django_durable.metrics")
pytestmark = pytest.mark.django_db


@pytest.fixture
def registry():
    return prometheus_client.CollectorRegistry()


@pytest.fixture
def charge():
    @step(max_attempts=2, interval=0)
    def ask_provider(works):
        if not works:
            raise LookupError("card declined")

    @workflow(name="counted.charge")
    def charge(works):
        ask_provider(works)

    return charge


def test_the_fleet_collector_reads_queue_and_worker_metrics_from_the_database(registry, charge):
    registry.register(metrics.Fleet())
    ExecutorFactory()
    charge.enqueue_many([((True,), {})] * 3)
    WorkflowStatus.objects.update(updated_at=Now() - timedelta(minutes=1))
    control.pause("default")
    read = {
        name: registry.get_sample_value(f"durable_queue_{name}", {"queue": "default"})
        for name in ("waiting_runs", "running_runs", "oldest_seconds", "paused")
    }
    assert read.pop("oldest_seconds") >= 60
    assert read == {"waiting_runs": 3, "running_runs": 0, "paused": 1}
    assert registry.get_sample_value("durable_workers") == 1


def test_metrics_export_running_counts_and_concurrency_limits(registry, charge):
    registry.register(metrics.Fleet())
    Queue.objects.set("default", concurrency=5)
    Limit.objects.set("card", max_running=2)
    Limit.objects.set("mail", max_starts=2, per=60)
    charge.using(limit_key="card").enqueue_many([((True,), {})] * 3)
    claim_ready(3)
    assert registry.get_sample_value("durable_queue_limit_runs", {"queue": "default"}) == 5
    assert registry.get_sample_value("durable_limit_key_running_runs", {"limit_key": "card"}) == 2
    assert registry.get_sample_value("durable_limit_key_limit_runs", {"limit_key": "card"}) == 2
    assert registry.get_sample_value("durable_limit_key_limit_runs", {"limit_key": "mail"}) is None


def test_metrics_export_when_a_schedule_last_started_a_run(registry, charge):
    registry.register(metrics.Fleet())
    instant = datetime(2026, 3, 1, tzinfo=UTC)
    Schedule.objects.create(
        name="nightly",
        workflow=charge.name,
        interval=timedelta(days=1),
        input="[[], {}]",
        last_fired_at=instant,
    )
    name = "durable_schedule_last_run_timestamp_seconds"
    assert registry.get_sample_value(name, {"schedule": "nightly"}) == instant.timestamp()


def test_process_metrics_count_runs_by_outcome_and_failed_step_attempts(registry, charge):
    undo = metrics.connect(registry)
    charge.enqueue_many([((True,), {}), ((True,), {}), ((False,), {})])
    drain()
    undo()
    charge.enqueue(True)
    drain()
    labels = {"workflow": "counted.charge", "queue": "default"}
    assert registry.get_sample_value("durable_runs_total", {**labels, "outcome": "completed"}) == 2
    assert registry.get_sample_value("durable_runs_total", {**labels, "outcome": "failed"}) == 1
    assert registry.get_sample_value("durable_run_seconds_count", {"workflow": "counted.charge"}) == 3
    samples = [sample for metric in registry.collect() for sample in metric.samples]
    assert [sample.value for sample in samples if sample.name == "durable_step_failures_total"] == [2]


def test_the_monitoring_docs_list_every_instrumentation_event():
    sources = [path.read_text() for path in (ROOT / "django_durable").rglob("*.py")]
    sent = {name for text in sources for name in re.findall(r'(?:instrument|Span)\("([\w.]+)"', text)}
    page = (ROOT / "docs/reference/api/monitoring.md").read_text()
    events = page.partition("## Events for other tools")[2].partition("\n## ")[0]
    assert set(re.findall(r"^\| `([\w.]+)` \|", events, re.MULTILINE)) == sent


def test_a_worker_answers_scrapes_on_its_own_port(registry, charge, unused_port):
    stop = metrics.serve(unused_port, registry)
    try:
        charge.enqueue(True)
        drain()
        with urlopen(f"http://127.0.0.1:{unused_port}/metrics") as answer:
            assert b'durable_runs_total{outcome="completed",queue="default"' in answer.read()
    finally:
        stop()


@pytest.fixture
def unused_port():
    with socket.socket() as found:
        found.bind(("127.0.0.1", 0))
        return found.getsockname()[1]


def test_every_run_outcome_has_a_metric_label_listed_in_the_monitoring_docs():
    page = (ROOT / "docs/reference/api/monitoring.md").read_text()
    assert set(get_args(Outcome)) <= metrics.OUTCOME_LABELS.keys()
    assert [label for label in metrics.OUTCOME_LABELS.values() if f"`{label}`" not in page] == []


def test_a_paused_name_has_metrics_until_it_is_resumed(registry, charge):
    def read():
        names = ("durable_workflow_paused", "durable_workflow_paused_runs")
        return [registry.get_sample_value(name, {"workflow": charge.name}) for name in names]

    registry.register(metrics.Fleet())
    charge.enqueue(True)
    drain()
    control.pause_workflows(charge.name)
    assert read() == [1, 0]
    charge.enqueue(True)
    charge.using(delay=60).enqueue(True)
    assert read() == [1, 2]
    control.unpause_workflows(charge.name)
    assert read() == [None, None]
