"""Database errors don't fail a run that is executed without a worker."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any

import pytest
from django.db import OperationalError, connection, connections

from django_durable import Status, step, workflow
from django_durable.core.run import Run
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.payloads.lazy_instances import unsealed
from django_durable.runs.writer import Writer
from django_durable.workflows.runner import Runner
from django_durable.workflows.state.host import Host
from tests.support.faults import fault
from tests.system.races.executions import claim, status

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]

Execute = Callable[[Callable[[], Any]], None]
ran: list[str] = []


@pytest.fixture
def execute() -> Execute:
    """Run a body on a thread of its own."""
    ran.clear()

    def execute(body: Callable[[], Any]) -> None:
        workflow(name="test.plain")(body).using(id="w").enqueue()
        (run,) = claim()
        with ThreadPoolExecutor(1) as thread:
            thread.submit(_run, run).result()

    return execute


def _run(run: Run) -> None:
    try:
        Runner(Host(Writer("default"))).run(run)
    finally:
        connections.close_all()


@step
def done() -> str:
    ran.append("done")
    return "done"


@step
def done_and_cut_off() -> str:
    ran.append("done")
    cut_off()
    return "done"


@step
def undone() -> None:
    ran.append("undone")


def cut_off() -> None:
    with suppress(OperationalError), connection.cursor() as cursor:
        cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")


def result() -> str | None:
    return WorkflowStatus.objects.get().output


def steps() -> list[int]:
    return list(StepOutput.objects.order_by("step").values_list("step", flat=True))


def compensated(act: Callable[[], Any]) -> Callable[[], Any]:
    def body() -> Any:
        try:
            return act()
        except Exception:
            return undone()

    return body


def test_an_outage_while_recording_a_step_does_not_fail_the_step(execute):
    execute(compensated(done_and_cut_off))
    assert (ran, result(), steps()) == (["done"], '"done"', [1])


def test_a_serialization_failure_while_recording_a_step_does_not_fail_the_step(execute):
    with fault("40001", times=1, verb="INSERT", table="durable_step_output"):
        execute(compensated(done))
    assert (ran, result(), steps()) == (["done"], '"done"', [1])


def test_a_run_fails_if_a_step_cannot_be_recorded_even_if_it_catches_the_error(execute):
    with fault("22000", times=1, verb="INSERT", table="durable_step_output"):
        execute(compensated(done))
    assert (ran, status(), steps()) == (["done"], Status.ERROR, [])


def test_a_run_survives_an_outage_before_its_outcome_is_written(execute):
    def body() -> None:
        done()
        with unsealed():
            cut_off()

    execute(body)
    assert (ran, status(), steps()) == (["done"], Status.SUCCESS, [1])


def test_a_run_survives_an_outage_before_its_history_is_read(execute):
    workflow(name="test.plain")(lambda: done()).using(id="w").enqueue()
    (run,) = claim()

    def late() -> None:
        connection.ensure_connection()
        cut_off()
        _run(run._replace(has_history=True))

    with ThreadPoolExecutor(1) as thread:
        thread.submit(late).result()
    assert status() == Status.SUCCESS
