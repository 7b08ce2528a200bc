"""A dry run doesn't call a task whose function would do its work."""

from __future__ import annotations

from io import StringIO

import pytest
from django.core.management import call_command

from django_durable import control, recv, send, step
from django_durable.testing import drain
from tests.support.crashes import die
from tests.support.worker_jobs import claim_ready, execute_claimed
from tests.testapp.workflows import echo

pytest.importorskip("django_durable.tasks.contract", reason="Django 5.2 without django-tasks")
pytestmark = pytest.mark.django_db


@step
def send_receipt():
    pass


def fail():
    raise ConnectionError


@pytest.mark.parametrize("is_executed", [False, True])
@pytest.mark.parametrize(
    "then",
    [lambda: None, fail, lambda: echo.enqueue(1), lambda: send(echo.enqueue(1), "go")],
    ids=["returns", "fails", "enqueues", "sends"],
)
def test_a_task_without_steps_or_waits_is_not_called(enqueue_as, then, is_executed):
    mails = []

    def work(context):
        mails.append("welcome")
        then()

    run = enqueue_as("ordinary", work)
    if is_executed:
        drain()
    assert control.replay(run).fits
    assert len(mails) == is_executed


@pytest.mark.parametrize("is_finished", [False, True])
def test_a_task_with_at_most_once_is_not_called_even_if_it_has_steps(enqueue_as, is_finished):
    transfers = []

    def pay_out(context):
        transfers.append(1)
        send_receipt()
        if not is_finished:
            die()

    run = enqueue_as("once", pay_out)
    execute_claimed(*claim_ready())
    call_command("durable_replay", "--unfinished", stdout=StringIO())
    assert control.replay(run).fits
    assert transfers == [1]


def test_the_steps_of_another_task_are_still_checked(enqueue_as):
    calls = [send_receipt, recv]
    run = enqueue_as("ordinary", lambda context: [call() for call in calls])
    drain()
    assert control.replay(run).fits
    calls.insert(0, step(name="audit")(lambda: None))
    assert not control.replay(run).fits
