"""Records a run, deploys other code under its name, and replays it."""

from io import StringIO

import pytest
from django.core.management import call_command

from django_durable import step, workflow
from django_durable.testing import drain
from tests.support.declarations import undeclare

ran: list[str] = []


@step
def first():
    ran.append("first")
    return 1


@pytest.fixture(autouse=True)
def _nothing_ran_yet():
    ran.clear()


def deploy(function):
    undeclare("replayed")
    return workflow(name="replayed")(function)


def recorded(function):
    run = deploy(function).enqueue()
    drain()
    ran.clear()
    return run


def replay(run, **options):
    out = StringIO()
    call_command("durable_replay", run.id, stdout=out, **options)
    return out.getvalue()
