"""Runs are suspended and woken in batches, and each one gets its own history."""

from collections import Counter
from uuid import uuid4

import pytest
from django.core.management import call_command
from django.db import OperationalError

from django_durable import Status, asleep, sleep, step, workflow
from django_durable.claims.claimer import Claimer
from django_durable.database import statements
from django_durable.models import Limit, Queue, StepOutput
from django_durable.testing import shift
from django_durable.workflows.replay.history import FEW_STEPS, SMALL
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]
called = []


@step
def same(value):
    called.append(value)
    return value


def sleeps(values):
    results = [same(value) for value in values]
    sleep(3600)
    return results


async def asleeps(values):
    results = [await same.acall(value) for value in values]
    await asleep(3600)
    return results


def burst():
    call_command("run_queues", "--burst", verbosity=0)


def due(body, each):
    """Runs that went to sleep on a worker, and whose time has come."""
    Queue.objects.get_or_create(name="default")
    runs = workflow(body).enqueue_many([((values,), {}) for values in each])
    burst()
    assert {run.status for run in runs} == {Status.WAITING}
    assert StepOutput.objects.filter(name="durable.sleep").count() == len(runs)
    shift(3601)
    called.clear()
    return runs


@pytest.fixture
def sent(monkeypatch):
    names, send = Counter(), statements.send

    def counting(asked, using):
        names.update(name for name, _ in asked)
        return send(asked, using)

    monkeypatch.setattr(statements, "send", counting)
    return names


@pytest.mark.parametrize("body", [sleeps, asleeps])
def test_histories_are_loaded_in_one_query_unless_they_are_long_or_large(body, sent):
    each = [[], [1], list(range(FEW_STEPS - 1)), list(range(FEW_STEPS + 3)), ["x" * SMALL]]
    runs = due(body, each)
    burst()
    assert ([run.result(timeout=1) for run in runs], called) == (each, [])
    assert (sent["select_steps_of_runs"], sent["select_steps"]) == (1, 2)


def test_a_burst_worker_finishes_a_queued_run_and_many_woken_runs_without_repeating_steps():
    each = [[number] for number in range(45)]
    runs = [*due(sleeps, each), echo.enqueue("queued")]
    burst()
    assert ([run.result(timeout=1) for run in runs], called) == ([*each, "queued"], [])


@pytest.mark.parametrize(
    ("limit", "taken"),
    [
        (lambda: None, 1),
        (lambda: Limit.objects.set("key", max_running=1), 0),
        (lambda: Queue.objects.set("default", concurrency=5), 0),
    ],
)
def test_woken_runs_are_claimed_ahead_only_if_there_are_no_concurrency_limits(limit, taken):
    due(sleeps, [[1]])
    claimer = Claimer(uuid4(), "default")
    claimer.queues_with_work(["default"])
    assert claimer.can_claim_ahead("default")
    limit()
    assert len(claimer.claim("default", 0, runs_ahead=5, batch=[("select_time", {})]).runs) == taken


def test_runs_continue_if_their_histories_cannot_be_read_together(monkeypatch, caplog):
    def fail(ids, using):
        raise OperationalError("gone")

    runs = due(sleeps, [[1], [2]])
    monkeypatch.setattr("django_durable.worker.pool.slots.read_short_histories", fail)
    burst()
    assert ([run.result(timeout=1) for run in runs], called) == ([[1], [2]], [])
    assert "own history" in caplog.text
