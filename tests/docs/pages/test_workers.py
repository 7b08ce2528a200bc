"""The autoscaling recipe in docs/production/workers.md."""

import json
import re
from datetime import timedelta

import pytest
from django.core.management import call_command

from django_durable import control, metrics
from django_durable.core.states import Status
from django_durable.models import Queue
from django_durable.testing import shift
from tests.docs.blocks import blocks
from tests.factories import WorkflowFactory
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _two_running_and_three_queued(db):
    Queue.objects.set("exports")
    WorkflowFactory.create_batch(2, queue="exports", status=Status.RUNNING)
    echo.using(queue="exports").enqueue_many([((7,), {})] * 3)
    echo.enqueue(7)


def demand():
    """Evaluate the page's query. For a single queue, its arithmetic is also valid Python."""
    (query,) = blocks("promql", "docs/production/workers.md")
    before, queue, after = re.split(r'\{queue="(\w+)"\}', query)
    samples = [sample for family in metrics.Fleet().collect() for sample in family.samples]
    values = {sample.name: sample.value for sample in samples if sample.labels == {"queue": queue}}
    return eval(before + after, {"max": float, **values})


def test_the_query_counts_waiting_runs_unless_their_queue_is_paused():
    assert demand() == 5
    control.pause("exports")
    assert demand() == 2


def test_the_query_counts_runs_that_a_limit_or_a_paused_name_holds_back():
    Queue.objects.set("exports", concurrency=2)
    control.pause_workflows(echo.name)
    assert demand() == 5


def test_a_delayed_run_is_not_counted_until_a_worker_has_queued_it():
    echo.using(queue="exports", delay=60).enqueue(7)
    shift(timedelta(hours=1))
    assert demand() == 5


def test_the_command_reports_the_same_numbers(capsys):
    call_command("durable_queues", "list", "--format", "json")
    (queue,) = [each for each in json.loads(capsys.readouterr().out) if each["queue"] == "exports"]
    assert (queue["in_line"], queue["running"], queue["paused"]) == (3, 2, False)
