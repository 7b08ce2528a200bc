"""A fair queue serves its groups in the same order, however few runs a claim takes."""

import pytest

from django_durable.claims.claimer import Claimer
from django_durable.models import Queue, WorkflowStatus
from tests.factories import ExecutorFactory
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow

ROUND = ("a", "b", "c")


def served(claimer: Claimer, slots: int, most: int = 100) -> str:
    """The partitions of the runs claimed, each claim behind the end of what the one before it took."""
    taken = ""
    while len(taken) < most and (runs := claimer.claim("default", slots).runs):
        taken += "".join(run.partition_key or "-" for run in runs)
        WorkflowStatus.objects.filter(pk__in=[run.id for run in runs]).delete()
    return taken


def enqueue(partition: str, count: int) -> None:
    echo.using(partition_key=partition).enqueue_many([((), {})] * count)


@pytest.fixture
def claimer(db):
    Queue.objects.update(fair=True)
    return Claimer(ExecutorFactory.create().id, "default")


@pytest.mark.parametrize("slots", [1, 2, 4, 8])
def test_partitions_are_served_round_robin(claimer, slots):
    for partition in ROUND:
        enqueue(partition, 8)
    assert served(claimer, slots) == "abc" * 8


def test_a_partition_that_arrives_late_is_served_next(claimer):
    enqueue("a", 8)
    assert served(claimer, 1, most=3) == "aaa"
    enqueue("b", 2)
    assert served(claimer, 1) == "babaaaa"


def test_a_partition_with_more_runs_in_flight_waits_for_the_others(claimer):
    enqueue("a", 3)
    enqueue("b", 3)
    claimer.claim("default", 1)
    assert served(claimer, 1) == "bbbaa"
