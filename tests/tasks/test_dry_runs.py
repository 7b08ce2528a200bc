"""A dry run doesn't call a task, whose function would do its work."""

from io import StringIO

import pytest
from django.core.management import call_command

from django_durable import control, send
from django_durable.testing import drain
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


def fail():
    raise ConnectionError


@pytest.mark.parametrize("is_executed", [False, True])
@pytest.mark.parametrize(
    "then",
    [lambda: None, fail, lambda: echo.enqueue(1), lambda: send(echo.enqueue(1), "go")],
    ids=["returns", "fails", "enqueues", "sends"],
)
def test_a_task_is_not_called(enqueue_as, then, is_executed):
    mails = []

    def work(context):
        mails.append("welcome")
        then()

    run = enqueue_as("ordinary", work)
    if is_executed:
        drain()
    call_command("durable_replay", "--unfinished", stdout=StringIO())
    assert control.replay(run).fits
    assert len(mails) == is_executed
