"""A deploy renames, adds or moves something that a waiting run has enqueued."""

from __future__ import annotations

import pytest

from django_durable import control, gather, recv, send, step, workflow
from django_durable.tasks import task
from django_durable.testing import drain
from tests.support.declarations import undeclare

pytestmark = pytest.mark.django_db

effects = []


@task
def confirm(order):
    effects.append("mail")
    return "sent"


@task
def confirm_v2(order):
    effects.append("new mail")


@pytest.fixture(autouse=True)
def _tasks(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    effects.clear()


def deploy(function):
    undeclare("fulfil")
    return workflow(name="fulfil")(function)


def begin(function):
    run = deploy(function).enqueue()
    drain()
    assert run.status == "WAITING"
    return run


def wake(run):
    send(run, None)
    drain()


def test_a_run_keeps_the_result_of_a_task_that_was_renamed_after_it_ended(monkeypatch):
    def build(current):
        @step
        def look_up(id):
            return current.get_result(id).return_value

        def fulfil():
            result = current.enqueue(1)
            recv()
            status = result.status
            result.refresh()
            return [status, result.return_value, *gather(result), look_up(result.id)]

        return fulfil

    run = begin(build(confirm))
    undeclare(confirm.module_path)
    monkeypatch.delitem(globals(), "confirm")
    deploy(build(confirm_v2))

    assert control.replay(run).fits
    wake(run)
    assert (run.result(), effects) == (["SUCCESSFUL", "sent", "sent", "sent"], ["mail"])
