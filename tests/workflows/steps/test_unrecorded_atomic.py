"""An atomic step runs in a transaction even where its result isn't recorded."""

import pytest

from django_durable import step, workflow
from django_durable.models import Queue
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@step(atomic=True)
def half(name):
    Queue.objects.create(name=name)
    raise OSError("after its first write")


@step
def around(name):
    try:
        half(name)
    except OSError:
        return "caught"


@workflow(name="atomic.around")
def calls_around():
    return around("inner")


def test_a_failed_atomic_step_rolls_back_its_writes_when_called_outside_a_workflow():
    with pytest.raises(OSError, match="after its first write"):
        half("plain")
    assert not Queue.objects.filter(name="plain").exists()


def test_a_failed_atomic_step_rolls_back_its_writes_when_called_inside_a_non_atomic_step():
    run = calls_around.enqueue()
    drain()
    assert run.result() == "caught"
    assert not Queue.objects.filter(name="inner").exists()
